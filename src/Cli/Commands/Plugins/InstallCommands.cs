using System.CommandLine;
using System.Net.Http.Headers;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Plugins;

/// <summary>
/// <c>orch plugin install</c> and <c>upgrade</c>, which get a plugin from a registry with the permissions that the user grants.
/// </summary>
internal static class InstallCommands
{
    internal static Command Install(Shell shell)
    {
        var alias = Flags.Text("--alias", "Local name for plugin");
        var disable = Flags.Switch("--disable", "Do not enable the plugin on install");
        var grant = Grant();
        var remote = Flags.One("PLUGIN");
        var settings = new Argument<string[]>("KEY=VALUE") { Arity = ArgumentArity.ZeroOrMore };
        return new Command("install", "Install a plugin")
            .WithAction(shell, [alias, disable, NoOpFlags.ContentTrust, grant, remote, settings], async (call, stop) =>
        {
            var name = call.Get(alias) is { Length: > 0 } given
                ? RegistryCalls.Name(given).Familiar
                : RegistryCalls.Name(call.Get(remote)).Familiar;
            await GetAsync(
                call, "/plugins/pull", new(call.Get(remote), call.Get(grant), ("name", call.Get(alias) is { Length: > 0 } ? name : null)),
                stop);
            try
            {
                if (call.Get(settings) is { Length: > 0 } changes)
                    await call.Client.SendAsync<IReadOnlyList<string>>(
                        HttpMethod.Post, PluginCommands.PathOf(name) + "/set", changes, stop);
                if (!call.Get(disable))
                    await call.Client.SendAsync(HttpMethod.Post, PluginCommands.PathOf(name) + "/enable?timeout=0", stop);
            }
            catch (EngineException)
            {
                // Do not leave a partial installation behind.
                await call.Client.SendAsync(HttpMethod.Delete, PluginCommands.PathOf(name) + "?force=1", stop);
                throw;
            }

            await call.Shell.Out.WriteLineAsync($"Installed plugin {call.Get(remote)}");
            return 0;
        });
    }

    internal static Command Upgrade(Shell shell)
    {
        var grant = Grant();
        var skip = Flags.Switch("--skip-remote-check", "Do not check if specified remote plugin matches existing plugin image");
        var name = Flags.One("PLUGIN");
        var remote = new Argument<string?>("REMOTE") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("upgrade", "Upgrade an existing plugin")
            .WithAction(shell, [NoOpFlags.ContentTrust, grant, skip, name, remote], async (call, stop) =>
        {
            var plugin = await call.Client.GetAsync<InstalledPlugin>(PluginCommands.PathOf(call.Get(name)) + "/json", stop);
            if (plugin.Enabled)
                throw new CommandException("the plugin must be disabled before upgrading");
            var (old, next) = (RegistryCalls.Name(plugin.PluginReference), RegistryCalls.Name(call.Get(remote) ?? plugin.PluginReference));
            await call.Shell.Out.WriteLineAsync($"Upgrading plugin {plugin.Name} from {old.Familiar} to {next.Familiar}");
            if (!call.Get(skip) && next != old && !await Confirmation.AskAsync(call, "Plugin images do not match, are you sure?", stop))
                throw new CommandException("plugin upgrade has been cancelled");
            await GetAsync(call, PluginCommands.PathOf(plugin.Name) + "/upgrade", new(next.Familiar, call.Get(grant), default), stop);
            await call.Shell.Out.WriteLineAsync($"Upgraded plugin {plugin.Name} to {next.Familiar}");
            return 0;
        });
    }

    private static Option<bool> Grant() => Flags.Switch("--grant-all-permissions", "Grant all permissions necessary to run the plugin");

    /// <summary>Makes the daemon get a plugin, after the user has granted what the plugin asks for.</summary>
    private static async Task GetAsync(Invocation call, string path, InstallRequest wanted, CancellationToken stop)
    {
        var credentials = RegistryHeader.From(await call.CredentialsAsync(wanted.Remote, stop));
        var asked = await call.Client.GetAsync<IReadOnlyList<PluginPrivilege>>(
            EngineClient.Query("/plugins/privileges", ("remote", wanted.Remote)), stop, credentials);
        if (!wanted.Granted && asked.Count > 0)
        {
            var list = string.Concat(asked.Select(p => ControlCharacters.Escape($" - {p.Name}: [{string.Join(' ', p.Value)}]") + "\n"));
            if (!await Confirmation.AskAsync(call,
                $"Plugin \"{wanted.Remote}\" is requesting the following privileges:\n{list}Do you grant the above permissions?", stop))
                throw new CommandException($"permission denied while installing plugin {wanted.Remote}");
        }

        using var body = new ByteArrayContent(ModelJson.Write(asked))
        {
            Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
        };
        using var response = await call.Client.OpenAsync(
            HttpMethod.Post, EngineClient.Query(path, ("remote", wanted.Remote), wanted.More), body, stop, credentials);
        await ProgressStream.WriteAsync(response, call.Shell.Out, stop, call.Shell.Redraws);
    }

    /// <param name="Remote">The plugin's name in its registry.</param>
    /// <param name="Granted">Whether the user grants all permissions without being asked.</param>
    /// <param name="More">A further parameter of the call.</param>
    private readonly record struct InstallRequest(string Remote, bool Granted, (string Name, string? Value) More);
}
