# Prints as `KEY VALUE` lines what a node knows of its swarm. Changes nothing, and fails if the
# engine does not answer.
#   state STATE        the engine's state in the swarm, such as active or inactive
#   node ID            the engine's own node
#   manager ID ADDRESS one line for each manager that the node knows
#   manages            the engine is a manager
#   cluster ID         the engine is a manager, and the managers have a quorum

timeout 25 docker info --format '{{with .Swarm}}state {{.LocalNodeState}}
node {{.NodeID}}
{{range .RemoteManagers}}manager {{.NodeID}} {{.Addr}}
{{end}}{{if .ControlAvailable}}manages
{{with .Cluster}}cluster {{.ID}}{{end}}{{end}}{{end}}' </dev/null
