using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Containers.Usage;

/// <summary>The cgroup of a task that runs on this host.</summary>
/// <param name="Path">Below the mount of each hierarchy.</param>
public readonly record struct TaskCgroup(TaskId Task, ServiceId Service, string Path);
