using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Model;

/// <summary>The weights and rate limits of a task's block I/O. The devices are those of the task's node.</summary>
public sealed record BlockIoLimits
{
    public int Weight { get; init; }
    public IReadOnlyList<WeightDevice> DeviceWeights { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ThrottleDevice> ReadBps { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ThrottleDevice> WriteBps { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ThrottleDevice> ReadIops { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ThrottleDevice> WriteIops { get; init => field = value ?? []; } = [];

    /// <summary>The settings of a container that has only these limits.</summary>
    public HostConfig ToHostConfig() => new()
    {
        BlkioWeight = Weight,
        BlkioWeightDevice = DeviceWeights,
        BlkioDeviceReadBps = ReadBps,
        BlkioDeviceWriteBps = WriteBps,
        BlkioDeviceReadIops = ReadIops,
        BlkioDeviceWriteIops = WriteIops,
    };
}
