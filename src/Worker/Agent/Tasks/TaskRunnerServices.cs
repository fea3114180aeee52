using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Readiness;

namespace Orchestrator.Worker.Agent.Tasks;

/// <summary>The dependencies that the task runners of one agent share.</summary>
internal sealed record TaskRunnerServices(
    ITaskExecutor Executor, StatusReporter Reporter, TaskRecords Records, BackendAddresses Backends, Func<EndpointTable?> Endpoints,
    AgentOptions Options, SemaphoreSlim Slots,
    TimeProvider Time, ILogger Log)
{
    internal required LoopWork Work { get; init; }

    internal required ProxyUpdates Routes { get; init; }

    internal TargetPorts Targets { get; } = new();

    /// <summary>The agent's loops, among them one for each runner.</summary>
    internal required KeyedWorkers<object> Workers { get; init; }
}
