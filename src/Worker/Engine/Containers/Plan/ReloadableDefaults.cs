using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The defaults of new containers that can change while the engine runs. A container keeps those of its creation.</summary>
/// <param name="IpcMode"><c>private</c> or <c>shareable</c>; null: private.</param>
/// <param name="ShmSize">Bytes of /dev/shm; 0: 64 MiB.</param>
public sealed record ReloadableDefaults(string? IpcMode = null, long ShmSize = 0)
{
    public string EffectiveIpcMode => NamespaceModes.From(new() { IpcMode = IpcMode }).Ipc;

    public long EffectiveShmSize => SpecDefaults.ShmBytes(ShmSize);

    /// <summary>Fills in the settings that a request leaves open.</summary>
    internal HostConfig Fill(HostConfig host) => host with
    {
        IpcMode = string.IsNullOrEmpty(host.IpcMode) ? IpcMode : host.IpcMode,
        ShmSize = host.ShmSize == 0 ? ShmSize : host.ShmSize,
    };
}
