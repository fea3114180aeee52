using Orchestrator.Shared.Model.Settings;

namespace Orchestrator.Shared.Model.Validation;

/// <summary>Checks a job that runs before its stack's deploy.</summary>
internal static class MigrationValidation
{
    private const string Where = "Orch.RunsBeforeDeploy";

    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        if (spec.Orch is not { RunsBeforeDeploy: true })
            return;
        found.When(!spec.Mode.IsJob, Where, "only a job can run before a deploy: its mode must be replicated-job or global-job");
        found.When(ScheduleOptions.Effective(spec) is not null, Where, "a job runs either before a deploy or by a schedule");
        found.When(!spec.Labels.ContainsKey(StackSpec.NamespaceLabel), Where, "only a job of a stack can run before a deploy");
    }
}
