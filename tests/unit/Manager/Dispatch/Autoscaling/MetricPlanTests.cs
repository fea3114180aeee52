using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

public sealed class MetricPlanTests
{
    private static readonly AutoscaleMetric Queue = new() { Service = "redis", Command = "llen", Target = 1 };
}
