import { type Advice, sh } from "../../components/internal/index.ts";

/** Returns the fix for a path on a read-only file system. mount takes only the mount point. */
export const remountAdvice = (path: string): Advice => ({
  fix: sh`mount -o remount,rw "$(findmnt -n -o TARGET -T ${path})"`,
  caution: "read dmesg first, because Linux makes a damaged file system read-only",
});
