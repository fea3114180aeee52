using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker;

/// <summary>Resolves <c>--userns-remap</c> to id ranges and checks, by mapping a mount, that this machine supports them.</summary>
public static class RemapReader
{
    private static readonly Version NeededKernel = new(6, 5);

    /// <exception cref="RuntimeException">The flag is invalid or the machine does not support it; the message says which.</exception>
    public static UserRemap Read(string flag, string dataRoot, string execRoot)
    {
        var (remap, problem) = RemapPlan.Build(flag, Text("/etc/subuid"), Text("/etc/subgid"), Text("/etc/passwd"), Text("/etc/group"));
        if (remap is null)
            throw new RuntimeException($"--userns-remap: {problem}");
        if (Environment.OSVersion.Version < NeededKernel)
            throw new RuntimeException($"--userns-remap needs Linux {NeededKernel} or newer to mount image layers with mapped owners; this host runs {Environment.OSVersion.Version}");
        try
        {
            using var user = KernelFile.Open(
                UserNamespaces.Ensure(Path.Combine(execRoot, "userns"), remap.Uids, remap.Gids), KernelFile.ReadOnly);
            using var tree = MountTree.Copy(dataRoot, recursive: false);
            MountTree.MapOwners(tree, user, recursive: false, dataRoot);
            return remap;
        }
        catch (LinuxException cannot) when (cannot.Errno == Errno.EINVAL)
        {
            throw new RuntimeException(
                $"--userns-remap: the file system of {dataRoot} does not support ID-mapped mounts; put --data-root on ext4, xfs or btrfs", cannot);
        }
        catch (LinuxException failed)
        {
            throw new RuntimeException($"--userns-remap: {failed.Message}", failed);
        }
    }

    private static string Text(string path) => File.Exists(path) ? File.ReadAllText(path) : "";
}
