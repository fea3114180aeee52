namespace Orchestrator.Worker.Engine;

/// <summary>Stores the path of an instance's cgroup, so that a teardown without the daemon finds it.</summary>
internal static class InstanceRecord
{
    private const string Name = "cgroup-root";

    /// <summary>A record that is right stays, so that the daemon starts on a full disk.</summary>
    internal static void Write(string dataRoot, string cgroupRoot)
    {
        Directory.CreateDirectory(dataRoot);
        var path = Path.Combine(dataRoot, Name);
        if (!File.Exists(path) || File.ReadAllText(path) != cgroupRoot)
            File.WriteAllText(path, cgroupRoot);
    }

    internal static string CgroupRoot(string dataRoot)
    {
        var path = Path.Combine(dataRoot, Name);
        var written = File.Exists(path) ? File.ReadAllText(path) : "";
        // A truncated record must not point at a parent cgroup or the root: the teardown kills everything below this path.
        return written.EndsWith("/orch-" + InstanceId.FromDataRoot(dataRoot), StringComparison.Ordinal)
            ? written
            : HostReader.CgroupRoot(null, InstanceId.FromDataRoot(dataRoot));
    }
}
