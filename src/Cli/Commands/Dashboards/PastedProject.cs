using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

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
        var folder = $"{Root}/{stack}/project";
        var inputs = variables.AddTo(new()
        {
            Files = [new(FileName, text, null)], Folder = folder, Home = $"{Root}/{stack}/home", Deployed = deployed,
            ExpireAfter = PreviewDeploy.KeepLifetime(variables, deployed),
        });
        var result = ComposeReader.Read(inputs);
        List<Problem> problems = [.. result.Problems, .. ListBuilds(result.File)];
        if (problems.Count > 0)
        {
            var summary = problems.Count == 1 ? "The file has a problem." : $"The file has {problems.Count} problems.";
            throw new ApiException(StatusCodes.Status400BadRequest, summary, problems);
        }

        var file = variables.WithUses(result.File!, inputs, files: []);
        return (new(file, stack, new(call.Shell, folder) { IsEmpty = true }), new() { Warnings = result.Warnings });
    }

    private static IEnumerable<Problem> ListBuilds(ComposeFile? file) =>
        from service in file?.Services ?? []
        where service.Build is not null
        select new Problem(
            service.Build!.At.ToString(),
            $"service {service.Name}: the dashboard cannot build images: build it with \"orch build\", and specify the image here");
}
