using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Contexts;

/// <summary><c>orch context …</c>, on the same files as docker's.</summary>
internal static class ContextCommands
{
    private const string Table = "table {{.Name}}{{if .Current}} *{{end}}\t{{.Description}}\t{{.DockerEndpoint}}\t{{.Error}}";

    internal static Command Create(Shell shell) => Flags.Group(
        "context", "Choose which cluster your commands connect to",
        ContextEditCommands.Create(shell), ContextTransfer.Export(shell), ContextTransfer.Import(shell), Inspect(shell), List(shell),
        Remove(shell), Show(shell), ContextEditCommands.Update(shell), Use(shell));

    internal static ContextStore Contexts(this Invocation call) => new(call.Config.Folder);

    /// <exception cref="CommandException">There is no such context.</exception>
    internal static EngineContext Named(this ContextStore store, string name) => name == SelectedContext.Default
        ? new EngineContext([]) { Name = name, Description = "", Host = "" }
        : store.Find(name) ?? throw new CommandException($"context \"{name}\": context not found");

    private static Command List(Shell shell)
    {
        var (format, quiet) = (Flags.Format(), Flags.Quiet("Only show context names"));
        return new Command("ls", "List contexts").Also("list").WithAction(shell, [format, quiet], async (call, _) =>
        {
            var (choice, contexts) = (call.Context, call.Contexts().List());
            var rows = contexts.Select(c => new Row(c.Name, c.Description, c.Host.Length > 0 ? c.Host : DefaultUrl, "")).ToList();
            rows.Insert(
                0, new Row(SelectedContext.Default, "Current ORCH_HOST or DOCKER_HOST based configuration", DefaultHost(shell), ""));
            if (rows.All(r => r.Name != choice.Name))
                rows.Add(new Row(choice.Name, "", "", "context not found"));
            var listing = new Listing<Row>(
                [
                    new("Name", "NAME", r => r.Name) { OnTerminal = r => r.Name == choice.Name ? $"{r.Name} *" : r.Name },
                    new("Current", "", r => r.Name == choice.Name ? "true" : "false") { IsBoolean = true },
                    new("Description", "DESCRIPTION", r => r.Description),
                    new("DockerEndpoint", "DOCKER ENDPOINT", r => r.Endpoint),
                    new("Error", "ERROR", r => r.Error),
                ],
                ["Name", "Description", "DockerEndpoint", "Error"])
            {
                Terminal = new() { Optional = ["Description"] },
            };
            var shown = call.Get(quiet) ? "{{.Name}}"
                : call.TableScreen(call.Get(format)) is null && call.Get(format) is null or "" or "table" ? Table
                : call.Get(format);
            await call.WriteAsync(listing, rows, shown);
            await WarnAsync(call, choice, "To use a context,");
            return 0;
        });
    }

    private static Command Show(Shell shell) =>
        new Command("show", "Print the name of the current context").WithAction(shell, [], async (call, _) =>
    {
        await shell.Out.WriteLineAsync(call.Context.Name);
        return 0;
    });

    private static Command Use(Shell shell)
    {
        var name = Flags.One("CONTEXT");
        return new Command("use", "Set the current context. This also sets it for docker, unless the context uses ssh")
            .WithAction(shell, [name], async (call, _) =>
        {
            var wanted = call.Get(name);
            Select(call, call.Contexts().Named(wanted));
            await shell.Out.WriteLineAsync(wanted);
            await shell.Error.WriteLineAsync($"Current context is now \"{wanted}\"");
            if (wanted != SelectedContext.Default)
                await WarnAsync(call, call.Context, $"To use \"{wanted}\",");
            return 0;
        });
    }

    /// <summary>
    /// Through ssh, docker needs a program of its own on the server, and would fail without it. A return to the default takes docker along
    /// only from a context that both have used.
    /// </summary>
    private static void Select(Invocation call, EngineContext context)
    {
        var config = call.Config;
        if (context.Name == SelectedContext.Default)
        {
            if (config.DockerContext == (config.OwnContext ?? config.DockerContext))
                config.SetDockerContext(null);
        }
        else if (!context.Host.StartsWith(SshAddress.Scheme, StringComparison.Ordinal))
        {
            config.SetDockerContext(context.Name);
        }

        config.SetOwnContext(context.Name);
    }

    private static Command Remove(Shell shell)
    {
        var force = Flags.Switch("--force", "Force the removal of a context in use", "-f");
        var names = Flags.Several("CONTEXT");
        return new Command("rm", "Remove one or more contexts").Also("remove").WithAction(shell, [force, names], async (call, _) =>
        {
            var (store, failed) = (call.Contexts(), false);
            foreach (var name in call.Get(names))
            {
                var refusal = name == SelectedContext.Default ? "context \"default\" cannot be removed"
                    : call.Get(force) ? null
                    : call.Context.Name == name ? $"context \"{name}\" is in use, set -f flag to force remove"
                    : store.Find(name) is null ? $"context \"{name}\" does not exist"
                    : null;
                failed |= refusal is not null;
                if (refusal is not null)
                {
                    await shell.Error.WriteLineAsync(refusal);
                    continue;
                }

                if (call.Config.DockerContext == name)
                    call.Config.SetDockerContext(null);
                if (call.Config.OwnContext == name)
                    call.Config.SetOwnContext(SelectedContext.Default);
                store.Remove(name);
                await shell.Out.WriteLineAsync(name);
            }

            return failed ? 1 : 0;
        });
    }

    private static Command Inspect(Shell shell)
    {
        var format = Flags.Text("--format", Flags.FormatWords, "string", "-f");
        var names = new Argument<string[]>("CONTEXT") { Arity = ArgumentArity.ZeroOrMore };
        return new Command("inspect", "Display detailed information on one or more contexts")
            .WithAction(shell, [format, names], (call, _) =>
        {
            var store = call.Contexts();
            return InspectCommand.WriteAsync(call, call.Get(names) is { Length: > 0 } some ? some : [call.Context.Name], call.Get(format),
                name => Describe(store, name));
        });
    }

    private static JsonElement Describe(ContextStore store, string name)
    {
        var json = store.Named(name).Json;
        var material = new JsonObject();
        foreach (var (endpoint, files) in store.TlsFiles(name))
            material[endpoint] = new JsonArray([.. files.Select(f => (JsonNode?)f)]);
        json["TLSMaterial"] = material;
        json["Storage"] = name == SelectedContext.Default
            ? new JsonObject { ["MetadataPath"] = "<IN MEMORY>", ["TLSPath"] = "<IN MEMORY>" }
            : new JsonObject { ["MetadataPath"] = store.MetaFolder(name), ["TLSPath"] = store.TlsFolder(name) };
        using var text = JsonDocument.Parse(json.ToJsonString());
        return text.RootElement.Clone();
    }

    private static string DefaultUrl => "unix://" + EngineAddress.DefaultPath;

    private static string DefaultHost(Shell shell) =>
        EngineAddress.HostVariables.Select(v => shell.Environment.GetValueOrDefault(v))
            .FirstOrDefault(v => !string.IsNullOrEmpty(v)) ?? DefaultUrl;

    /// <summary>Warns if a variable overrides the contexts.</summary>
    private static async Task WarnAsync(Invocation call, SelectedContext choice, string purpose)
    {
        if (EngineAddress.HostVariables.Contains(choice.ChosenBy))
            await call.Shell.WriteErrorAsync($"Warning: {choice.ChosenBy} environment variable overrides the active context. "
                + $"{purpose} either set the global --context flag, or unset {choice.ChosenBy} environment variable.");
    }

    private sealed record Row(string Name, string Description, string Endpoint, string Error);
}
