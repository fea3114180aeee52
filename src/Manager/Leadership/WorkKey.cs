using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Leadership;

/// <summary>Something that is shared, and that work can wait for.</summary>
internal enum Resource
{
    /// <summary>The set of nodes, and their states and labels.</summary>
    Nodes,

    /// <summary>Everything that the scheduler's filters read.</summary>
    Capacity,
    Addresses,
    Ports,
    TaskLimit,

    /// <summary>The records of volumes, the tasks that mount local volumes, and the services and nodes that decide who uses them.</summary>
    Volumes,
}

/// <summary>Names a part of the state that has to be planned again.</summary>
internal abstract record WorkKey
{
    internal static WorkKey Everything { get; } = new EverythingKey();
    internal static WorkKey Networks { get; } = new NetworksKey();
    internal static WorkKey Attachments { get; } = new AttachmentsKey();
    internal static WorkKey Rebalance { get; } = new RebalanceKey();
}

/// <summary>The key of the full pass.</summary>
internal sealed record EverythingKey : WorkKey;

/// <summary>The key of the networks' subnets and of their deletion.</summary>
internal sealed record NetworksKey : WorkKey;

/// <summary>The key of the addresses of manually attached containers.</summary>
internal sealed record AttachmentsKey : WorkKey;

/// <summary>The key of the moves of the rebalancing that is in progress.</summary>
internal sealed record RebalanceKey : WorkKey;

/// <summary>The key of a service as a whole: its update, its job, its ports and virtual addresses, and its deletion.</summary>
internal sealed record ServiceKey(ServiceId Service) : WorkKey;

/// <summary>The key of one slot. It implies the key of its service.</summary>
internal sealed record SlotKey(ServiceId Service, SlotId Slot) : WorkKey;

/// <summary>The key of the slots that a service has or should have in a range of numbers. It implies the key of the service.</summary>
internal sealed record SlotRangeKey(ServiceId Service, int First = 0, int Last = int.MaxValue) : WorkKey;

/// <summary>The key of a task that waits or waited for its addresses or for a node.</summary>
internal sealed record WaitingTaskKey(TaskId Task) : WorkKey;

/// <summary>The key of all work that waits for a resource.</summary>
internal sealed record ResourceKey(Resource Resource) : WorkKey;

/// <summary>The key of an owned volume, and of those that have to be on the same node.</summary>
internal sealed record VolumeKey(string Name) : WorkKey;

/// <summary>The key of a slot's claims to volumes. It implies the keys of the volumes that the slot uses.</summary>
internal sealed record VolumeUserKey(VolumeUser User) : WorkKey;
