using Orchestrator.Manager.Dispatch.Autoscaling;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Rebalancing;

namespace Orchestrator.Tests.Unit.Manager.Dispatch.Autoscaling;

public sealed class MetricPlanTests
{
    private static readonly AutoscaleMetric Queue = new() { Service = "redis", Command = "llen", Target = 1 };
}
