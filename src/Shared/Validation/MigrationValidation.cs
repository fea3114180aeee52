using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the settings of a migration, and of other services that run to their end.</summary>
internal static class MigrationValidation
{
    private const string Where = "Orch.RunsBeforeDeploy", TimeoutMember = "Orch.Timeout", RerunMember = "Orch.RunsAtEveryDeploy";

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        CheckTimeout(found, spec);
        CheckRerun(found, spec);
        if (spec.Orch is not { RunsBeforeDeploy: true })
            return;
        found.When(!spec.Mode.IsJob, Where, "only a job can run before a deploy: its mode must be replicated-job or global-job");
        found.When(ScheduleOptions.Effective(spec) is not null, Where, "a job runs either before a deploy or by a schedule");
        found.When(!spec.Labels.ContainsKey(StackSpec.NamespaceLabel), Where, "only a job of a stack can run before a deploy");
    }

    private static void CheckRerun(ProblemCollector found, ServiceSpec spec)
    {
        if (spec.Orch is not { RunsAtEveryDeploy: not null })
            return;
        var neverEnds = !spec.Mode.IsJob && spec.TaskTemplate.RestartPolicy is { Condition: RestartCondition.Any };
        found.When(spec.Mode.IsJob, RerunMember, "a job runs when it changes, or with \"run: before-deploy\": remove its mode or this key");
        found.When(neverEnds, RerunMember, "this service is started again whenever it ends: give it \"restart: on-failure\"");
    }

    private static void CheckTimeout(ProblemCollector found, ServiceSpec spec)
    {
        if (spec.Orch is not { Timeout: { Ticks: not 0 } timeout })
            return;
        var mayEnd = spec.Mode.IsJob
            || spec.TaskTemplate.RestartPolicy is { Condition: RestartCondition.None or RestartCondition.OnFailure };
        found.When(timeout < TimeSpan.Zero, TimeoutMember, "must not be negative");
        found.When(!mayEnd, TimeoutMember, "only a migration can have a timeout, and this service is started again whenever it ends");
        found.When(ScheduleOptions.Effective(spec) is not null, TimeoutMember, "a job with a schedule has its timeout in the schedule");
    }
}
