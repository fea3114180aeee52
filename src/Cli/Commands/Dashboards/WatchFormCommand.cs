using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// <c>orch stack watch form</c>, which a manager runs in a fetched branch for the form "From Git". It reads a <see cref="WatchRequest"/>,
/// and prints a <see cref="WatchReply"/>.
/// </summary>
internal static class WatchFormCommand
{
    internal static Command Create(Shell shell)
    {
        var (dryRun, stack) = (Flags.Switch("--dry-run", "Only plan the deploy"), Flags.One("STACK"));
        return new Command("form", "") { Hidden = true }.WithAction(shell, [dryRun, stack], async (call, stop) =>
        {
            using var input = new MemoryStream();
            await shell.OpenInput().CopyToAsync(input, stop);
            var wanted = ModelJson.Read<WatchRequest>(input.ToArray());
            var options = new DeployOptions
            {
                Tags = new("always"), IsDryRun = call.Get(dryRun), Detach = true, Prune = wanted.Prunes, Stamp = wanted.Stamp,
                Variables = wanted.Variables.Count > 0 ? wanted.Variables : null,
            };
            await shell.RawOut.WriteAsync(ModelJson.Write(await RunAsync(call, call.Get(stack), wanted, options, stop)), stop);
            return 0;
        });
    }

    private static async Task<WatchReply> RunAsync(
        Invocation call, string stack, WatchRequest wanted, DeployOptions options, CancellationToken stop)
    {
        var files = new StackFileFinder(call.Shell, wanted.File.Length > 0 ? [wanted.File] : []) { FormVariables = wanted.Variables };
        var consent = new FormConsent([QuestionCodes.ServiceRemoved, .. wanted.Accepted], wanted.IsForced); // as in each run of a watch
        var reply = new WatchReply();
        try
        {
            var inputs = await files.CompleteAsync(files.Open(), deployed: null);
            var stored = new StoredVariables(call.Client, StackDeploy.Name(stack), stop);
            reply = reply with { Outline = FormOutline.Read(inputs with { Name = stack }, stored) };
            var project = await StackDeploy.ReadAsync(call, files, stack, lifetime: null, options.IsDryRun, stop);
            return options.IsDryRun
                ? reply with { DryRun = await DeployAsync(project, new BrowserDryRun(consent)) }
                : reply with { Warnings = (await DeployAsync(project, new BrowserDeploy(consent, digest: null))).Warnings };
        }
        catch (Exception refusal) when (refusal is CommandException or EngineException or ApiException)
        {
            var problems = (refusal as EngineException)?.Problems ?? (refusal as ApiException)?.Problems;
            return reply with { Problems = problems is [_, ..] ? problems : [.. refusal.Message.Split('\n').Select(ToProblem)] };
        }

        async Task<T> DeployAsync<T>(Project project, BrowserFrontEnd<T> browser)
        {
            await browser.ShowAsync(new() { Warnings = project.File.Warnings });
            return await DeployPipeline.RunAsync(call, project, options, browser, stop);
        }
    }

    private static Problem ToProblem(string line) => new("", line);
}
