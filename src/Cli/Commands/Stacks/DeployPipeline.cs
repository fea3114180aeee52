using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The result of the first stage, which has read a folder, a commit or a pasted text. No later stage knows which.</summary>
/// <param name="Folder">The files that the services can mount.</param>
internal sealed record Project(ComposeFile File, string Stack, ProjectFolder Folder)
{
    /// <summary>Selects the stack's services or tasks in a list.</summary>
    internal Dictionary<string, IReadOnlyList<string>> Filter => Flags.Filters(null, ("label", $"{StackSpec.NamespaceLabel}={Stack}"));

    /// <summary>The name of a service in the cluster.</summary>
    internal string NameOf(ComposeService service) => StackConversion.NameOf(service, Stack);

    internal string ImageOf(ComposeService service) => StackConversion.ImageOf(service, Stack);
}

/// <summary>The options of a deploy.</summary>
internal sealed record DeployOptions
{
    public required TagOptions Tags { get; init; }

    /// <summary>The cluster stores the user's credentials for the images' registries.</summary>
    public bool SendsCredentials { get; init; }

    /// <summary>Removes services, secrets and configs that the file no longer has.</summary>
    public bool Prune { get; init; }

    /// <summary>Builds nothing and uploads nothing, and asks the manager what would change.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Does not wait until the services run.</summary>
    public bool Detach { get; init; }

    /// <summary>The services to deploy, by their keys or names. Empty: all.</summary>
    public IReadOnlyList<string> Only { get; init; } = [];

    /// <inheritdoc cref="StackSpec.DataFrom"/>
    public string? DataFrom { get; init; }
}

/// <summary>The side of a deploy that faces its user: a terminal or a browser.</summary>
internal interface IDeployFrontEnd<TResult>
{
    /// <summary>Receives the progress of builds.</summary>
    TerminalWriter Progress { get; }

    Task ShowAsync(DeployNotices notices);

    /// <summary>Gets the user's consent where the manager asks for it.</summary>
    Task<TResult> SubmitAsync(DeployRequest request, CancellationToken stop);
}

/// <summary>The client's side of every deploy. Each stage takes the values of earlier ones, and returns its own.</summary>
internal static class DeployPipeline
{
    /// <exception cref="CommandException">A stage has refused the deploy. No service has changed.</exception>
    internal static async Task<TResult> RunAsync<TResult>(
        Invocation call, Project project, DeployOptions options, IDeployFrontEnd<TResult> front, CancellationToken stop)
    {
        // Select the services.
        var selection = ServiceSelection.Choose(project.File, project.Stack, options.Only);
        await front.ShowAsync(new() { Warnings = [.. selection.ListWarnings()] });

        // Build their images, and pin all images to digests.
        var images = new ImageStages(call, project, selection, options);
        var builds = await images.BuildAsync(front.Progress, stop);
        var pinned = await images.PinAsync(builds, stop);
        await front.ShowAsync(DialectLine.Describe(project));

        // Describe their mounts, and upload the project's files.
        var mounts = new MountStages(call, project, options);
        var described = await mounts.DescribeAsync(pinned, selection, stop);
        await front.ShowAsync(described.Notices);
        var uploaded = await mounts.UploadAsync(described, stop);
        await front.ShowAsync(uploaded.Notices);

        // Submit the whole stack in one request.
        var request = new DeployRequest(call, project, uploaded.Spec, options.SendsCredentials)
        {
            Query = [.. pinned.Unresolved.Select(name => ("unresolved", (string?)name)), .. selection.ListQuery()],
            Builds = [.. selection.Chosen.Where(service => service.Build is not null).Select(service => service.Name)],
        };
        return await request.WithLocationsAsync(front.SubmitAsync(request, stop));
    }
}
