using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// <c>orch stack watch plan</c>, which a manager runs in a fetched branch for the form "From Git". It reads a <see cref="WatchRequest"/>,
/// and prints a <see cref="WatchPreview"/>.
/// </summary>
internal static class WatchPlanCommand
{
    internal static Command Create(Shell shell)
    {
        var stack = Flags.One("STACK");
        return new Command("plan", "") { Hidden = true }.WithAction(shell, [stack], async (call, stop) =>
        {
            using var input = new MemoryStream();
            await shell.OpenInput().CopyToAsync(input, stop);
            var preview = await PreviewAsync(call, call.Get(stack), ModelJson.Read<WatchRequest>(input.ToArray()), stop);
            await shell.RawOut.WriteAsync(ModelJson.Write(preview), stop);
            return 0;
        });
    }

    private static async Task<WatchPreview> PreviewAsync(Invocation call, string stack, WatchRequest wanted, CancellationToken stop)
    {
        var files = new StackFileFinder(call.Shell, wanted.File.Length > 0 ? [wanted.File] : []) { FormVariables = wanted.Variables };
        var preview = new WatchPreview();
        try
        {
            var inputs = await files.CompleteAsync(files.Open(), deployed: null);
            var stored = new StoredVariables(call.Client, StackDeploy.Name(stack), stop);
            preview = preview with { Outline = FormOutline.Read(inputs with { Name = stack }, stored) };
            return preview with { DryRun = await DryRunAsync(call, stack, files, wanted, stop) };
        }
        catch (EngineException refused) when (refused.Problems.Count > 0)
        {
            return preview with { Problems = refused.Problems };
        }
        catch (Exception refusal) when (refusal is CommandException or EngineException)
        {
            return preview with { Problems = [.. refusal.Message.Split('\n').Select(line => new Problem("", line))] };
        }
    }

    /// <summary>With the options and the consent of a watch's run.</summary>
    private static async Task<StackDryRun> DryRunAsync(
        Invocation call, string stack, StackFileFinder files, WatchRequest wanted, CancellationToken stop)
    {
        var project = await StackDeploy.ReadAsync(call, files, stack, lifetime: null, isDryRun: true, stop);
        var variables = wanted.Variables.Count > 0 ? wanted.Variables : null;
        var options = new DeployOptions { Tags = new("always"), IsDryRun = true, Prune = wanted.Prunes, Variables = variables };
        var browser = new BrowserDryRun(new([QuestionCodes.ServiceRemoved, .. wanted.Accepted], wanted.IsForced));
        await browser.ShowAsync(new() { Warnings = project.File.Warnings });
        return await DeployPipeline.RunAsync(call, project, options, browser, stop);
    }
}
