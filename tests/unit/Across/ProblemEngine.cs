using Orchestrator.Tests.Unit.Cli.Commands;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Across;

internal static class ProblemEngine
{
    /// <summary>Serves the manager's API to the command line.</summary>
    internal static async Task<FakeEngine> ServeAsync(this ProblemScene scene)
    {
        var engine = await FakeEngine.StartAsync();
        engine.Otherwise = scene.Node.Router().DispatchAsync;
        return engine;
    }
}
