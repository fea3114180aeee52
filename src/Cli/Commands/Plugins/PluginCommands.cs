using System.CommandLine;
using System.Net.Http.Headers;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Files;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Plugins;

/// <summary><c>orch plugin …</c></summary>
internal static class PluginCommands
{
    private const int MaxDescriptionLength = 45;

    internal static Command Create(Shell shell) => Flags.Group(
        "plugin", "Manage plugins", Make(shell), Disable(shell), Enable(shell), InspectCommand.For(shell, "plugin", "plugins"),
        InstallCommands.Install(shell), List(shell), Push(shell), Remove(shell), Set(shell), InstallCommands.Upgrade(shell));

    /// <summary>The path of a plugin in the API.</summary>
    internal static string PathOf(string plugin) => $"/plugins/{EngineClient.Name(plugin)}";

    private static Listing<InstalledPlugin> Listing(bool noTrunc) => new(
        [
            new("ID", "ID", p => CellFormat.Id(p.Id, noTrunc)),
            new("Name", "NAME", p => p.Name),
            new("Description", "DESCRIPTION", p => Described(p.Config.Description, noTrunc)),
            new("Enabled", "ENABLED", p => p.Enabled ? "true" : "false") { IsBoolean = true },
            new("PluginReference", "IMAGE", p => p.PluginReference),
        ],
        ["ID", "Name", "Description", "Enabled"])
    {
        Terminal = new() { Optional = ["Description", "ID"] },
    };

    private static string Described(string text, bool noTrunc)
    {
        var line = text.ReplaceLineEndings("");
        return noTrunc || line.Length <= MaxDescriptionLength ? line : line[..(MaxDescriptionLength - 1)] + "…";
    }

    private static Command List(Shell shell)
    {
        var (filter, format, noTrunc, quiet) = (Flags.Filter(), Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only display plugin IDs"));
        return new Command("ls", "List plugins").Also("list").WithAction(shell, [filter, format, noTrunc, quiet], async (call, stop) =>
        {
            var plugins = await call.Client.GetAsync<IReadOnlyList<InstalledPlugin>>(
                EngineClient.Query("/plugins", ("filters", EngineClient.Filters(Flags.Filters(call.Get(filter))))), stop);
            var rows = plugins.OrderBy(p => p.Name, StringComparer.Ordinal).ToList();
            await call.WriteAsync(Listing(call.Get(noTrunc)), rows, call.FormatOf("pluginsFormat", format, quiet));
            return 0;
        });
    }

    private static Command Make(Shell shell)
    {
        var compress = Flags.Switch("--compress", "Compress the context using gzip (no effect: the daemon is sent the files as they are)");
        var (name, folder) = (Flags.One("PLUGIN"), Flags.One("PLUGIN-DATA-DIR"));
        return new Command("create", "Create a plugin from a folder that contains config.json and the root file system, rootfs")
            .WithAction(shell, [compress, name, folder], async (call, stop) =>
        {
            var path = Path.GetFullPath(call.Get(folder), call.Shell.Folder);
            if (!File.Exists(Path.Combine(path, "config.json")) || !Directory.Exists(Path.Combine(path, "rootfs")))
                throw new CommandException($"{path} is not a plugin: it needs a file config.json and a folder rootfs");
            using var content = new TarContent(call.Shell.Files, null, path, ".")
            {
                Headers = { ContentType = new MediaTypeHeaderValue("application/x-tar") },
            };
            using var made = await call.Client.OpenAsync(
                HttpMethod.Post, EngineClient.Query("/plugins/create", ("name", call.Get(name))), content, stop);
            await call.Shell.Out.WriteLineAsync(call.Get(name));
            return 0;
        });
    }

    private static Command Enable(Shell shell)
    {
        var timeout = Flags.Integer("--timeout", "How long to wait for the plugin to listen, in seconds (default 30)");
        var name = Flags.One("PLUGIN");
        return new Command("enable", "Enable a plugin").WithAction(shell, [timeout, name], (call, stop) => ChangeAsync(
            call, HttpMethod.Post, EngineClient.Query(PathOf(call.Get(name)) + "/enable", ("timeout", $"{call.Get(timeout) ?? 30}")),
            call.Get(name), stop));
    }

    private static Command Disable(Shell shell)
    {
        var force = Flags.Switch("--force", "Force the disable of an active plugin", "-f");
        var name = Flags.One("PLUGIN");
        return new Command("disable", "Disable a plugin").WithAction(shell, [force, name], (call, stop) => ChangeAsync(
            call, HttpMethod.Post, EngineClient.Query(PathOf(call.Get(name)) + "/disable", ("force", call.Get(force) ? "1" : null)),
            call.Get(name), stop));
    }

    private static Command Remove(Shell shell)
    {
        var force = Flags.Switch("--force", "Force the removal of an active plugin", "-f");
        var names = Flags.Several("PLUGIN");
        return new Command("rm", "Remove one or more plugins").Also("remove")
            .WithAction(shell, [force, names], (call, stop) => call.EachAsync(
            call.Get(names), name => ChangeAsync(
                call, HttpMethod.Delete, EngineClient.Query(PathOf(name), ("force", call.Get(force) ? "1" : null)), name, stop)));
    }

    private static Command Set(Shell shell)
    {
        var (name, settings) = (Flags.One("PLUGIN"), Flags.Several("KEY=VALUE"));
        return new Command("set", "Change settings for a plugin").WithAction(shell, [name, settings], async (call, stop) =>
        {
            await call.Client.SendAsync<IReadOnlyList<string>>(HttpMethod.Post, PathOf(call.Get(name)) + "/set", call.Get(settings), stop);
            return 0;
        });
    }

    private static Command Push(Shell shell)
    {
        var name = Flags.One("PLUGIN[:TAG]");
        return new Command("push", "Push a plugin to a registry").WithAction(shell, [NoOpFlags.ContentTrust, name], async (call, stop) =>
        {
            var credentials = RegistryHeader.From(await call.CredentialsAsync(call.Get(name), stop));
            using var response = await call.Client.OpenAsync(HttpMethod.Post, PathOf(call.Get(name)) + "/push", null, stop, credentials);
            await ProgressStream.WriteAsync(response, call.Shell.Out, stop, call.Shell.Redraws);
            return 0;
        });
    }

    private static async Task<int> ChangeAsync(Invocation call, HttpMethod method, string path, string name, CancellationToken stop)
    {
        await call.Client.SendAsync(method, path, stop);
        await call.Shell.Out.WriteLineAsync(name);
        return 0;
    }
}
