using Orchestrator.Manager.Leadership;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes.Leadership;

/// <summary>The keys of volumes and of their users that have to be planned, oldest first.</summary>
internal sealed class VolumeWork
{
    /// <summary>The most keys of a turn. A record in an entry is several times as large as a task's steps.</summary>
    private const int MaxKeys = TurnLimits.MaxTasks / 2;

    private readonly Queue<WorkKey> order = [];
    private readonly HashSet<WorkKey> queued = [];

    internal bool HasWork => order.Count > 0;

    internal void Add(string volume) => Add(new VolumeKey(volume));

    internal void Add(VolumeUser user) => Add(new VolumeUserKey(user));

    /// <summary>Takes each key as it is enumerated, so a turn also plans the keys that its own edits add.</summary>
    internal IEnumerable<WorkKey> Take()
    {
        for (var taken = 0; taken < MaxKeys && order.TryDequeue(out var key); taken++)
        {
            queued.Remove(key);
            yield return key;
        }
    }

    private void Add(WorkKey key)
    {
        if (queued.Add(key))
            order.Enqueue(key);
    }
}
