using System.Collections.Frozen;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent.Disks;

/// <summary>The snapshots that the agent and the loop of disk quotas give each other. Each has one writer.</summary>
internal sealed class DiskQuotaExchange
{
    private volatile IReadOnlyList<DiskQuota>? quotas;
    private volatile IReadOnlyList<StackDisk>? report;
    private volatile IReadOnlyDictionary<string, string> refusals = FrozenDictionary<string, string>.Empty;

    internal AsyncSignal Changed { get; } = new();

    /// <summary>Null until a leader has replied. The last ones stay in force while the node has no session.</summary>
    internal IReadOnlyList<DiskQuota>? Quotas => quotas;

    /// <summary>For the heartbeats. Null until the node has had a quota.</summary>
    internal IReadOnlyList<StackDisk>? Report { get => report; set => report = value; }

    /// <summary>The reasons why no task may start that can write to a volume, by the volume's name.</summary>
    internal IReadOnlyDictionary<string, string> Refusals { get => refusals; set => refusals = value; }

    /// <summary>A job or a crashing program may write and end between two measurements, so no pause would reach it.</summary>
    internal string? FindRefusal(StoredContainer container) => container.Volumes.Where(mount => !mount.ReadOnly)
        .Select(mount => refusals.GetValueOrDefault(mount.Name)).FirstOrDefault(refusal => refusal is not null);

    internal void Use(IReadOnlyList<DiskQuota> next)
    {
        if (next.Count == 0 && quotas is [])
            return;
        quotas = next;
        Changed.NotifyAll();
    }
}
