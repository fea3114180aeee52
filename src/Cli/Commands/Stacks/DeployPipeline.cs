using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Stacks.Mounts;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary><c>orch stack deploy --dry-run</c>: the manager checks the stack as for a deploy, and says what would change.</summary>
internal static class StackDryRun
{
    internal static async Task<int> RunAsync(
        Invocation call, ComposeFile file, string stack, StackImages images, DeployOptions options, CancellationToken stop)
    {
        var selection = new ServiceSelection(file, stack, options.Skipped);
        await call.WarnAsync(selection.ListWarnings());
        await images.SkipAsync(selection.Skipped, stack, stop);
        await images.SkipBuildsAsync(selection.Chosen, stack, stop);
        var spec = await images.ResolveAsync(StackConversion.Convert(file, stack, options.Prune), file, stack, stop);
        await DialectLine.WriteAsync(call.Shell.Out, file, stack);
        var mounts = new MountPreparer(call, file, stack, options.Project)
        {
            Output = call.Shell.Out, AsksRegistries = images.AsksRegistries, KnownVolumes = images.Volumes, IsDryRun = true,
        };
        spec = await mounts.PrepareAsync(spec with { DataFrom = options.DataFrom }, selection, stop);
        var path = EngineClient.Query(
            selection.WithSkipped(images.WithUnresolved($"/orch/stacks/{EngineClient.Name(stack)}/preview", file, stack)),
            ("plan", "1"), ("force", options.Force ? "1" : null));
        var preview = await StackDeploy.WithLocationsAsync(file, stack, call.Client.SendAsync<StackSpec, StackPreview>(
            HttpMethod.Post, path, spec, stop, await images.CredentialsAsync(spec, stop)));
        await call.WarnAsync(preview.Warnings);
        if (selection.Chosen.Services.Where(s => s.Build is not null).Select(s => s.Name).ToList() is [_, ..] builds)
            await call.WarnAsync([$"A dry run builds nothing: a deploy may also change the image of {string.Join(", ", builds)}"]);
        preview = await ReleasedManagers.CompleteAsync(call.Client, preview, stop);
        foreach (var line in PlanText.Describe(preview.Changes, preview.Plan, PlanText.PreviewHeading))
            await call.Shell.Out.WriteLineAsync($"{line}");
        return 0;
    }
}
