using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary><c>orch pull</c> and <c>orch push</c></summary>
internal static class TransferCommands
{
    internal static Command Pull(Shell shell)
    {
        var all = Flags.Switch("--all-tags", "Download all tagged images in the repository", "-a");
        var quiet = Flags.Quiet("Suppress verbose output");
        var platform = Flags.Text("--platform", "Pull the image for this platform, such as linux/arm64, or \"all\" for every platform");
        var image = Flags.One("NAME[:TAG|@DIGEST]");
        return new Command("pull", "Download an image from a registry")
            .WithAction(shell, [all, quiet, platform, NoOpFlags.ContentTrust, image], async (call, stop) =>
        {
            var name = RegistryCalls.Name(call.Get(image));
            if (call.Get(all) && IsTagged(call.Get(image)))
                throw new CommandException("tag can't be used with --all-tags/-a");
            if (!call.Get(all) && !IsTagged(call.Get(image)) && !call.Get(quiet))
                await call.Shell.Out.WriteLineAsync($"Using default tag: {name.Tag}");
            await PullAsync(
                call, call.Get(image), call.Get(all), call.Get(platform), call.Get(quiet) ? TerminalWriter.Discard : call.Shell.Out, stop);
            await call.Shell.Out.WriteLineAsync(call.Get(all) ? name.Repository : name.Canonical);
            return 0;
        });
    }

    internal static Command Push(Shell shell)
    {
        var all = Flags.Switch("--all-tags", "Push all tags of an image to the repository", "-a");
        var platform = PlatformFlag.One("Push a platform-specific manifest as a single-platform image to the registry.");
        var quiet = Flags.Quiet("Suppress verbose output");
        var image = Flags.One("NAME[:TAG]");
        return new Command("push", "Upload an image to a registry")
            .WithAction(shell, [all, platform, quiet, NoOpFlags.ContentTrust, image], async (call, stop) =>
        {
            var name = RegistryCalls.Name(call.Get(image));
            if (name.Digest is not null)
                throw new CommandException("cannot push a digest reference");
            if (call.Get(all) && IsTagged(call.Get(image)))
                throw new CommandException("tag can't be used with --all-tags/-a");
            if (!call.Get(all) && !IsTagged(call.Get(image)) && !call.Get(quiet))
                await call.Shell.Out.WriteLineAsync($"Using default tag: {name.Tag}");
            using var response = await call.Client.OpenAsync(
                HttpMethod.Post,
                EngineClient.Query($"/images/{EngineClient.Name(name.Repository)}/push",
                    [("tag", call.Get(all) ? null : name.Tag), .. PlatformFlag.Query(call, platform)]),
                null, stop, RegistryHeader.From(await call.CredentialsAsync(call.Get(image), stop)));
            await ProgressStream.WriteAsync(response, call.Get(quiet) ? TerminalWriter.Discard : call.Shell.Out, stop, call.Shell.Redraws);
            if (call.Get(quiet))
                await call.Shell.Out.WriteLineAsync(call.Get(all) ? name.Repository : name.Canonical);
            return 0;
        });
    }

    /// <summary>Makes the daemon pull the image, with the user's credentials.</summary>
    internal static async Task PullAsync(
        Invocation call, string image, bool allTags, string? platform, TerminalWriter output, CancellationToken stop)
    {
        var name = RegistryCalls.Name(image);
        var path = EngineClient.Query(
            "/images/create", ("fromImage", name.Repository), ("tag", allTags ? null : name.Digest ?? name.Tag), ("platform", platform));
        using var response = await call.Client.OpenAsync(
            HttpMethod.Post, path, null, stop, RegistryHeader.From(await call.CredentialsAsync(image, stop)));
        await ProgressStream.WriteAsync(response, output, stop, call.Shell.Redraws && ReferenceEquals(output, call.Shell.Out));
    }

    private static bool IsTagged(string image) => image.LastIndexOf(':') > image.LastIndexOf('/') || image.Contains('@');
}
