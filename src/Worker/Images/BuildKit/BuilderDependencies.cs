using Microsoft.Extensions.Logging;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The parts of the engine that BuildKit's services depend on.</summary>
internal sealed record BuilderDependencies
{
    public required ImageStore Images { get; init; }
    public required BuildService Builds { get; init; }
    public required IBuildRunner Runner { get; init; }

    /// <summary>The folder with the records of ended builds.</summary>
    public required string HistoryRoot { get; init; }

    public required string Version { get; init; }
    public required TimeProvider Time { get; init; }
    public required ILoggerFactory Logs { get; init; }
}
