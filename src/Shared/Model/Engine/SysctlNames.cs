namespace Orchestrator.Shared.Model.Engine;

/// <summary>The kernel settings of which a container has its own value (moby, <c>opts.ValidateSysctl</c>).</summary>
public static class SysctlNames
{
    private static readonly string[] OfIpc =
    [
        "kernel.msgmax", "kernel.msgmnb", "kernel.msgmni", "kernel.sem", "kernel.shmall", "kernel.shmmax", "kernel.shmmni",
        "kernel.shm_rmid_forced",
    ];

    /// <param name="name">With dots, as in <c>net.core.somaxconn</c>.</param>
    /// <param name="ownNetwork">Whether the container has its own network namespace.</param>
    public static bool IsNamespaced(string name, bool ownNetwork) =>
        (name.StartsWith("net.", StringComparison.Ordinal) && ownNetwork)
        || IsOfIpc(name);

    /// <summary>Whether the setting belongs to the IPC namespace.</summary>
    public static bool IsOfIpc(string name) => name.StartsWith("fs.mqueue.", StringComparison.Ordinal) || OfIpc.Contains(name);
}
