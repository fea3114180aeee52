using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Decides whether a service with both <c>build</c> and <c>image</c> runs the project's code, or an existing image.</summary>
internal sealed class BuildChoice(StackTags registry, DeployQuestions questions)
{
    /// <summary>A script gets the existing image, as with Compose: the clone of a published project has both keys too.</summary>
    /// <param name="here">The image that the manager has.</param>
    /// <exception cref="CommandException">The registry has not said whether it has the image.</exception>
    internal async Task<bool> IsBuiltAsync(ComposeService service, ImageInspect? here, CancellationToken stop)
    {
        var build = service.Build!;
        var hasSource = build.DockerfileText is not null || File.Exists(Path.Combine(build.Context, build.Dockerfile ?? "Dockerfile"));
        var isOpen = service.Pull == PullPolicy.Unspecified && hasSource;
        var text = $"service {service.Name} has a build, but would run the existing image {service.Image}, without the code in this "
            + "folder. \"pull_policy: build\" or \"pull_policy: missing\" in the file decides that for one service";

        // One answer serves the whole stack, because a project may have twenty such services.
        var question = Question.About(QuestionCodes.ImageBuilt, "services", text) with
        {
            Choice = "Build each service with both \"build\" and \"image\" at every deploy?", ScriptAnswer = false, IsRecorded = true,
        };

        // The build cache makes the build of an unchanged image short, and the result is the same image.
        if (isOpen && (questions.Recall(question) == true || WasBuiltHere(here)))
            return true;
        if (!await ExistsAsync(service, here, stop))
            return true;
        return isOpen && await questions.AnswerAsync(question, stop);
    }

    /// <inheritdoc cref="IsBuiltAsync" path="/param|/exception"/>
    internal async Task<bool> ExistsAsync(ComposeService service, ImageInspect? here, CancellationToken stop) =>
        here is not null || await registry.IsInRegistryAsync(service, stop);

    private static bool WasBuiltHere(ImageInspect? image) =>
        image is { Metadata.NotBuiltHere: not true } && image.Metadata.LastTagTime > default(DateTimeOffset);
}
