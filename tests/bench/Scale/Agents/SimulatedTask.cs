using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Bench.Scale.Agents;

/// <summary>A task on a simulated node. It keeps little of its assignment, because one process holds a million of them.</summary>
internal sealed class SimulatedTask(ServiceTask task)
{
    internal TaskId Id { get; } = task.Id;

    internal string Service { get; } = string.Intern(task.ServiceName);

    internal TaskState Desired { get; set; } = task.DesiredState;

    internal TaskState State { get; set; } = task.Status.State;

    /// <summary>The last state that the managers have acknowledged.</summary>
    internal TaskState Stored { get; set; } = task.Status.State;

    /// <inheritdoc cref="Shared.Protocol.TaskAssignment.IsSampled"/>
    internal bool IsSampled { get; set; }

    /// <summary>Whether the container has got its stop signal and has not ended yet.</summary>
    internal bool IsStopping { get; set; }

    /// <summary>Whether the task runs and the managers know that.</summary>
    internal bool IsKnownToRun => State == TaskState.Running && Stored == TaskState.Running;

    /// <summary>The status with the members and messages of a real agent's.</summary>
    internal ServiceTaskStatus BuildStatus(DateTimeOffset now) => new()
    {
        Timestamp = now,
        State = State,
        Message = State switch
        {
            TaskState.Accepted => "accepted",
            TaskState.Preparing => "preparing",
            TaskState.Ready => "prepared",
            TaskState.Starting => "starting",
            TaskState.Shutdown => "shutdown",
            _ => "started",
        },
        Err = State == TaskState.Failed ? "task: non-zero exit (1)" : null,
        ContainerStatus = State < TaskState.Running ? null : BuildContainer(),
    };

    private TaskContainerStatus BuildContainer()
    {
        var id = SHA256.HashData(Encoding.ASCII.GetBytes(Id.Value));
        return new()
        {
            ContainerId = Convert.ToHexStringLower(id),
            Pid = State == TaskState.Running ? 1000 + BitConverter.ToUInt16(id) : 0,
            ExitCode = State == TaskState.Failed ? 1 : 0,
        };
    }
}
