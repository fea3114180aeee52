using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Disks;

/// <summary>A shared folder that this node serves.</summary>
/// <param name="PreviewStack">Null unless it is a part of a preview.</param>
internal sealed record SharedVolume(string Name, string? PreviewStack);

/// <summary>
/// The shared folders of this node that have grown beyond a limit. Their writers are on any node, so the volume's status carries the
/// order to them (<see cref="FolderWriters"/>). Thread-safe.
/// </summary>
internal sealed class FolderHolds(VolumeAgent volumes, TimeProvider time)
{
    private readonly Lock guard = new();

    /// <summary>The size of each folder at its last order.</summary>
    private readonly Dictionary<(PauseCause Cause, string Name), long> held = [];

    private IEnumerable<ActiveVolume> Served =>
        volumes.Runners.Select(runner => runner.Active).OfType<ActiveVolume>().Where(volume => volume.Role.Record.Share is not null);

    internal IEnumerable<SharedVolume> ListServed() => Served.Select(volume =>
        new SharedVolume(volume.Context.Name, volume.Role.Assignment.IsOfPreview ? volume.Role.Record.StackName() : null));

    internal List<SharedVolume> ListHeld(PauseCause cause)
    {
        lock (guard)
            return [.. ListServed().Where(folder => held.ContainsKey((cause, folder.Name)))];
    }

    /// <summary>A folder that has grown since its last order gets a new one, for the containers that have started since.</summary>
    internal void Hold(PauseCause cause, string name, long size)
    {
        lock (guard)
        {
            if (held.TryGetValue((cause, name), out var before) && size - before <= DiskQuotaPlan.Tolerance)
                return;
            held[(cause, name)] = size;
            Publish(name, time.GetUtcNow());
        }
    }

    internal void KeepOnly(PauseCause cause, IEnumerable<string> names)
    {
        lock (guard)
        {
            foreach (var key in held.Keys.Where(key => key.Cause == cause && !names.Contains(key.Name, StringComparer.Ordinal)).ToList())
            {
                held.Remove(key);
                if (held.Keys.All(other => other.Name != key.Name))
                    Publish(key.Name, at: null);
            }
        }
    }

    private void Publish(string name, DateTimeOffset? at) =>
        Served.FirstOrDefault(volume => volume.Context.Name == name)?.Report(status => status with { OvergrownAt = at });
}
