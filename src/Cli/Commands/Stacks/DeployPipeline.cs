using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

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

    /// <inheritdoc cref="StackSpec.Variables"/>
    public IReadOnlyList<string>? Variables { get; init; }

    /// <summary>The <see cref="ChangePlan.Stamp"/> of a plan that the user has confirmed before this deploy.</summary>
    public string? Stamp { get; init; }
}

/// <summary>The side of a deploy that faces its user: a terminal or a browser.</summary>
internal interface IDeployFrontEnd<TResult>
{
    /// <summary>Receives the progress of builds.</summary>
    TerminalWriter Progress { get; }

    IQuestioner User { get; }

    Task ShowAsync(DeployNotices notices);

    /// <summary>Gets the user's consent where the manager asks for it.</summary>
    Task<TResult> SubmitAsync(DeployRequest request, CancellationToken stop);
}

/// <summary>The client's side of every deploy. Each stage takes the values of earlier ones, and returns its own.</summary>
internal static class DeployPipeline
{
    /// <exception cref="CommandException">A stage has refused the deploy. No service has changed.</exception>
    internal static Task<TResult> RunAsync<TResult>(
        Invocation call, Project project, DeployOptions options, IDeployFrontEnd<TResult> front, CancellationToken stop)
    {
        var questions = new DeployQuestions(front.User, project.File.Inputs?.Answers ?? new Dictionary<string, bool>(), CollectAsync)
        {
            IsCollecting = options.IsDryRun && front.User.Asks,
        };
        return RunStagesAsync(call, project, options, questions, front, stop);

        async Task CollectAsync(DeployQuestions asked)
        {
            try
            {
                await RunStagesAsync(call, project, options with { IsDryRun = true }, asked, new LossCollector(front.User, asked), stop);
            }
            catch (Exception refusal) when (refusal is CommandException or EngineException)
            {
                // The open questions may be its cause. If they are not, the deploy meets it again after their answers.
            }
        }
    }

    private static async Task<TResult> RunStagesAsync<TResult>(
        Invocation call, Project project, DeployOptions options, DeployQuestions questions, IDeployFrontEnd<TResult> front,
        CancellationToken stop)
    {
        // Select the services, and ask what their files raise.
        var selection = ServiceSelection.Choose(project.File, project.Stack, options.Only);
        await front.ShowAsync(new() { Warnings = [.. selection.ListWarnings()] });
        foreach (var raised in project.File.Questions.Where(raised => raised.Concerns(selection.Chosen)))
            await questions.AnswerAsync(raised.Question, stop);
        var removed = options is { Prune: false, Only.Count: 0 } ? await ChooseRemovedAsync(project, questions, stop) : null;

        // Build their images, and pin all images to digests.
        var images = new ImageStages(call, project, selection, options, questions);
        var builds = await images.BuildAsync(front.Progress, stop);
        var pinned = await images.PinAsync(builds, stop);
        await front.ShowAsync(DialectLine.Describe(project));

        // Describe their mounts, and upload the project's files.
        var mounts = new MountStages(call, project, options, questions);
        var described = await mounts.DescribeAsync(pinned, selection, stop);
        await front.ShowAsync(described.Notices);
        var uploaded = await mounts.UploadAsync(described, stop);
        await front.ShowAsync(uploaded.Notices);

        // Submit the whole stack in one request.
        var spec = WithAnswers(uploaded.Spec with { Removed = removed, Variables = options.Variables }, project.File, options, questions);
        var request = new DeployRequest(call, project, spec, options.SendsCredentials)
        {
            Questions = questions.Open,
            Query =
            [
                .. pinned.Unresolved.Select(name => ("unresolved", (string?)name)), .. selection.ListQuery(),
                .. questions.Accepted.Select(key => ("accept", (string?)key)), ("stamp", options.Stamp ?? questions.Stamp),
            ],
            Builds = [.. selection.Chosen.Where(service => service.Build is not null).Select(service => service.Name)],
        };
        return await request.WithLocationsAsync(front.SubmitAsync(request, stop));
    }

    /// <summary>A script keeps such a service, as Compose does.</summary>
    private static async Task<List<string>?> ChooseRemovedAsync(Project project, DeployQuestions questions, CancellationToken stop)
    {
        var removed = new List<string>();
        foreach (var name in project.File.LostServices)
        {
            var question = Question.About(QuestionCodes.ServiceRemoved, name, $"service {name} has left the file, and still exists") with
            {
                Choice = $"Remove {name}? Its volumes stay.", ScriptAnswer = false, IsRecorded = true,
            };
            if (await questions.AnswerAsync(question, stop))
                removed.Add(name);
        }

        return removed.Count == 0 ? null : removed;
    }

    /// <summary>
    /// A pasted text has not raised the questions of the project's files. The answers of <c>--only</c> say nothing about the other
    /// services, which still have their variables.
    /// </summary>
    private static StackSpec WithAnswers(StackSpec spec, ComposeFile file, DeployOptions options, DeployQuestions questions)
    {
        if (spec.Inputs is not { HasAnswers: true } inputs)
            return spec;
        if (options.Only.Count > 0)
            return spec with { Inputs = inputs with { Supplied = [.. (inputs.Supplied ?? []).Union(file.FormerlySupplied)] } };
        var answers = questions.Recorded.UnionBy(inputs.Answers?.Where(_ => inputs.Files.Count == 0) ?? [], answer => answer.Key);
        inputs = inputs with { Answers = answers.ToDictionary(StringComparer.Ordinal) };
        return spec with { Inputs = KnownNotices.AddTo(inputs, file.Warnings) };
    }

    /// <summary>The front end of the dry run that collects questions. It shows nothing, and adds the manager's losses to them.</summary>
    private sealed class LossCollector(IQuestioner user, DeployQuestions questions) : IDeployFrontEnd<bool>
    {
        public TerminalWriter Progress => TerminalWriter.Discard;

        public IQuestioner User => user;

        public Task ShowAsync(DeployNotices notices) => Task.CompletedTask;

        public async Task<bool> SubmitAsync(DeployRequest request, CancellationToken stop)
        {
            var plan = (await request.DryRunAsync([("ask", "1")], stop)).Plan;
            questions.Stamp ??= plan?.Stamp;
            foreach (var loss in plan?.Losses ?? [])
                await questions.AnswerAsync(Question.For(loss), stop);
            return true;
        }
    }
}
