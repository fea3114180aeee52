using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Previews;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// The first stage of a deploy for a pasted text. It is read like a file in an empty folder, without this machine's files and variables,
/// which are not the browser's.
/// </summary>
internal static class PastedProject
{
    /// <summary>The name of the text in locations such as <c>stack.yml:3:5</c>.</summary>
    private const string FileName = "stack.yml";

    /// <summary>No node has a stack's folder below it, so a relative path becomes a volume of that stack.</summary>
    private const string Root = "/var/lib/orch-projects";

    /// <exception cref="ApiException">Has every problem of the file, with its location.</exception>
    internal static async Task<(Project Project, DeployNotices Notices)> ReadAsync(
        Invocation call, string stack, byte[] text, StoredVariables variables, CancellationToken stop)
    {
        var deployed = await StackFiles.FetchAsync(call.Client, stack, stop);
        var inputs = variables.AddTo(CreateInputs(stack, text) with
        {
            Deployed = deployed, ExpireAfter = PreviewDeploy.KeepLifetime(variables, deployed),
        });
        var result = ComposeReader.Read(inputs);
        List<Problem> problems = [.. result.Problems.Select(problem => WithoutFolder(problem, inputs.Folder)), .. ListBuilds(result.File)];
        if (problems.Count > 0)
        {
            var summary = problems.Count == 1 ? "The file has a problem." : $"The file has {problems.Count} problems.";
            throw new ApiException(StatusCodes.Status400BadRequest, summary, problems);
        }

        var (file, warnings) = (variables.WithUses(result.File!, inputs, files: []), result.Warnings);
        var ofMeaning = FormerReadingPlan.Ask(result.File!, inputs, inputs, deployed, variables.Stored);
        file = file with { Questions = [.. ofMeaning, .. file.Questions] };
        var content = FileText.Read(FileName, text, new())!;
        if (content.Length > StackInputs.MaxTextCharacters)
            warnings = [.. warnings, $"The cluster does not keep a file above {StackInputs.MaxTextCharacters >> 10} KiB: keep your copy."];
        else
            file = file with { Inputs = file.Inputs! with { Text = content } };
        return (new(file, stack, new(call.Shell, inputs.Folder) { IsEmpty = true }), new() { Warnings = warnings });
    }

    /// <param name="variables">Null while the stack has no name.</param>
    internal static StackOutline Outline(string stack, byte[] text, StoredVariables? variables) =>
        FormOutline.Read(CreateInputs(stack, text) with { Name = stack }, variables);

    private static ComposeInputs CreateInputs(string stack, byte[] text) =>
        new() { Files = [new(FileName, text, null)], Folder = $"{Root}/{stack}/project", Home = $"{Root}/{stack}/home" };

    /// <summary>The folder exists nowhere, so a message must not send the user there.</summary>
    private static Problem WithoutFolder(Problem problem, string folder) =>
        problem with { Message = problem.Message.Replace($"{folder}/", "./", StringComparison.Ordinal) };

    private static IEnumerable<Problem> ListBuilds(ComposeFile? file) =>
        from service in file?.Services ?? []
        where service.Build is not null
        select new Problem(
            service.Build!.At.ToString(),
            $"service {service.Name}: the dashboard cannot build images: build it with \"orch build\", and specify the image here");
}
