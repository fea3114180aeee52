using Orchestrator.Manager.Problems;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>One job on two nodes, under the newest rules. The nodes start and stop its tasks at once, and the test ends them.</summary>
internal sealed class JobScene
{
    private static readonly ServiceId Id = new("report");

    /// <param name="schedule">Null: a job that runs at its deploy.</param>
    internal JobScene(JobSchedule? schedule, Func<ServiceSpec, ServiceSpec>? change = null) =>
        Assert.Null(Do(new CreateService(Id, change?.Invoke(Spec(schedule)) ?? Spec(schedule)) { At = Scene.Now }));

    internal Scene Scene { get; } = new(nodes: 2);

    /// <summary>False: the nodes report nothing.</summary>
    internal bool Obeys { get; set; } = true;

    internal Service Service => Scene.State.Services[Id];
    internal ScheduleStatus Status => Service.ScheduleStatus!;
    internal IReadOnlyList<ServiceTask> Running => [.. Scene.Tasks.Where(t => t.IsServing)];

    internal ServiceVerdict Verdict => new ServiceProblems(new()).Judge(
        Scene.State, Service with { ServiceStatus = new ServiceStatuses(Scene.State).For(Service) }, scope: null, Scene.Now);

    /// <summary>The states of the runs, oldest first.</summary>
    internal string States => string.Join(' ', Status.Runs.Select(run => run.State.ToWireName()));

    internal static ServiceSpec Spec(JobSchedule? schedule) => Scene.Spec("report") with
    {
        Mode = new() { ReplicatedJob = new() }, Orch = new() { Schedule = schedule },
    };

    internal string? Do(Command command)
    {
        var refusal = Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal;
        Settle();
        return refusal?.Message;
    }

    internal string? Request() => Do(new RunJob(Id) { At = Scene.Now });

    internal void Update(Func<ServiceSpec, ServiceSpec> change) =>
        Assert.Null(Do(new UpdateService(Id, Service.Version.Index, change(Service.Spec)) { At = Scene.Now }));

    /// <summary>Sets the clock to this time after the scene's start.</summary>
    internal void GoTo(double minutes)
    {
        Scene.Now = Scene.Start.AddMinutes(minutes);
        Settle();
    }

    /// <summary>The first running task ends with this exit code.</summary>
    internal void Exit(int code)
    {
        var status = new ServiceTaskStatus
        {
            State = code == 0 ? TaskState.Complete : TaskState.Failed, Err = code == 0 ? null : $"task: non-zero exit ({code})",
            ContainerStatus = new() { ExitCode = code },
        };
        Scene.Report(Running[0], status, ApplyRules.Newest);
        Settle();
    }

    /// <summary>Lets the runs of these minutes start and succeed.</summary>
    internal void Succeed(params double[] minutes)
    {
        foreach (var minute in minutes)
        {
            GoTo(minute);
            Exit(0);
        }
    }

    internal void Settle()
    {
        ulong before;
        do
        {
            Scene.Settle(ApplyRules.Newest);
            before = Scene.State.Index;
            foreach (var node in Scene.State.Nodes.Values.Where(node => Obeys && node.Status.State == NodeState.Ready))
                Scene.Obey(node.Id);
        }
        while (Scene.State.Index != before);
    }
}
