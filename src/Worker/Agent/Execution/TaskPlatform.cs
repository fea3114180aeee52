using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Engine.Containers.Files;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>The scheduler checks a spec with platforms. Without them, only the node sees the image's architecture.</summary>
internal static class TaskPlatform
{
    /// <exception cref="TaskFailedException">This host cannot run the image's programs.</exception>
    internal static async Task DemandAsync(TaskSpec spec, ContainerContent content, CancellationToken stop)
    {
        if (spec is not { ContainerSpec.Image: { } image, Placement: null or { Platforms.Count: 0 } })
            return;
        if (await content.FindForeignArchitectureAsync(image, stop) is not { } foreign)
            return;
        throw new TaskFailedException(
            $"unsupported platform: the image {image} is for {foreign}, and this node is {HostPlatform.Architecture} without an emulator")
        {
            Cause = ProblemTypes.TaskPlatformUnsupported,
        };
    }
}
