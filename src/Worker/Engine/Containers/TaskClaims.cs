using System.Collections.Concurrent;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// The images and volumes of the tasks on this host that have no container yet, which a prune must keep. A task's container holds them
/// from its creation on. For a task that has no node yet, the container of its slot's old task holds them, so a prune keeps that too.
/// </summary>
internal sealed class TaskClaims
{
    private readonly ConcurrentDictionary<TaskId, (string Image, IReadOnlyList<string> Volumes)> claims = new();
    private readonly ConcurrentDictionary<TaskId, bool> containers = new();

    internal IEnumerable<string> Images => claims.Values.Select(claim => claim.Image);

    internal bool HasVolume(string name) => claims.Values.Any(claim => claim.Volumes.Contains(name, StringComparer.Ordinal));

    internal void Add(TaskId task, string image, IReadOnlyList<string> volumes) => claims[task] = (image, volumes);

    internal void Remove(TaskId task) => claims.TryRemove(task, out _);

    internal bool HasContainer(TaskId task) => containers.ContainsKey(task);

    internal void KeepContainer(TaskId task) => containers[task] = true;

    internal void ReleaseContainer(TaskId task) => containers.TryRemove(task, out _);
}
