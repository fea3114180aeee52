using System.CommandLine;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Contexts;

/// <summary><c>orch context create</c> and <c>update</c>.</summary>
internal static partial class ContextEditCommands
{
    private const string Keys = "from, host, ca, cert, key and skip-tls-verify";

    internal static Command Create(Shell shell)
    {
        var (description, endpoint) = Options();
        var from = Flags.Text("--from", "create context from a named context");
        var name = Flags.One("CONTEXT");
        return new Command("create", "Create a context").WithAction(shell, [description, endpoint, from, name], async (call, _) =>
        {
            var (store, wanted) = (call.Contexts(), call.Get(name));
            CheckNew(store, wanted);
            if (call.Has(from) && call.Has(endpoint))
                throw new CommandException("cannot use --docker flag when --from is set");
            if (call.Has(endpoint))
            {
                var endpointFiles = Read(call, store, call.Get(endpoint) ?? []);
                store.Save(new EngineContext([]) { Name = wanted, Description = call.Get(description) ?? "", Host = endpointFiles.Host });
                store.SaveTls(wanted, ContextStore.Endpoint, endpointFiles.Files);
            }
            else
            {
                var source = call.Get(from) ?? call.Context.Name;
                var copy = store.Named(source);
                copy.Name = wanted;
                if (call.Get(description) is { Length: > 0 } text)
                    copy.Description = text;
                if (source == SelectedContext.Default)
                    copy.Host = DefaultHost(call);
                store.Save(copy);
                foreach (var (part, files) in store.TlsFiles(source))
                    store.SaveTls(
                        wanted, part,
                        files.ToDictionary(
                            f => f, f => InputFile.Read(Path.Combine(store.TlsFolder(source), part, f)), StringComparer.Ordinal));
            }

            await shell.Out.WriteLineAsync(wanted);
            await shell.Error.WriteLineAsync($"Successfully created context \"{wanted}\"");
            return 0;
        });
    }

    internal static Command Update(Shell shell)
    {
        var (description, endpoint) = Options();
        var name = Flags.One("CONTEXT");
        return new Command("update", "Update a context").WithAction(shell, [description, endpoint, name], async (call, _) =>
        {
            var (store, wanted) = (call.Contexts(), call.Get(name));
            CheckName(wanted);
            var context = store.Named(wanted);
            if (call.Get(description) is { Length: > 0 } text)
                context.Description = text;
            var endpointFiles = call.Has(endpoint) ? Read(call, store, call.Get(endpoint) ?? []) : null;
            if (endpointFiles is not null)
                context.Host = endpointFiles.Host;
            store.Save(context);
            if (endpointFiles is not null)
                store.SaveTls(wanted, ContextStore.Endpoint, endpointFiles.Files);
            await shell.Out.WriteLineAsync(wanted);
            await shell.Error.WriteLineAsync($"Successfully updated context \"{wanted}\"");
            return 0;
        });
    }

    /// <exception cref="CommandException">The name is not valid, or a context has it.</exception>
    internal static void CheckNew(ContextStore store, string name)
    {
        CheckName(name);
        if (store.Find(name) is not null)
            throw new CommandException($"context \"{name}\" already exists");
    }

    internal static void CheckName(string name)
    {
        if (name == SelectedContext.Default)
            throw new CommandException("\"default\" is a reserved context name");
        if (!NamePattern().IsMatch(name))
            throw new CommandException($"context name \"{name}\" is invalid: it must have at least two characters, letters, digits and \"_.+-\", and begin with a letter or digit");
    }

    private static (Option<string?> Description, Option<string[]> Endpoint) Options() => (
        Flags.Text("--description", "Description of the context"),
        Flags.List("--docker", $"set the daemon's endpoint, e.g. host=tcp://HOST:2376,ca=FILE,cert=FILE,key=FILE (keys: {Keys})",
            "stringToString"));

    /// <summary>Reads <c>--docker KEY=VALUE,…</c>, and checks the address and the files before anything is written.</summary>
    private static EndpointFiles Read(Invocation call, ContextStore store, string[] texts)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var one in texts.SelectMany(text => FlagFields.Split("--docker", text)))
        {
            values[one.Key] = one is { Key: "from" or "host" or "ca" or "cert" or "key" or "skip-tls-verify", Value: { } value }
                ? value
                : throw new CommandException($"unrecognized config key: {one.Key}: use {Keys}");
        }

        if (values.GetValueOrDefault("from") is { } from)
            return new(from == SelectedContext.Default ? DefaultHost(call) : store.Named(from).Host,
                Files(file => Path.Combine(store.TlsFolder(from), ContextStore.Endpoint, file) is var path && File.Exists(path)
                    ? path
                    : null));
        if (values.GetValueOrDefault("skip-tls-verify") is not (null or "false" or "0" or "f"))
            throw new CommandException("skip-tls-verify is refused: without verification of the daemon's certificate, another host could "
                + "pose as the daemon and read every secret");
        var host = values.GetValueOrDefault("host") ?? "";
        if (host.Length > 0)
            EngineAddress.Find(new EngineFlags(host), call.Shell.Environment);
        return new(host,
            Files(file => values.GetValueOrDefault(Path.GetFileNameWithoutExtension(file)) is { Length: > 0 } path
                ? Path.GetFullPath(path, call.Shell.Folder)
                : null));
    }

    private static Dictionary<string, byte[]> Files(Func<string, string?> pathOf) =>
        new[] { "ca.pem", "cert.pem", "key.pem" }.Where(f => pathOf(f) is not null)
            .ToDictionary(f => f, f => InputFile.Read(pathOf(f)!), StringComparer.Ordinal);

    private static string DefaultHost(Invocation call) =>
        EngineAddress.Find(new EngineFlags(null) { Context = SelectedContext.Default }, call.Shell.Environment).Url;

    [GeneratedRegex(@"^[a-zA-Z0-9][a-zA-Z0-9_.+-]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex NamePattern();

    private sealed record EndpointFiles(string Host, IReadOnlyDictionary<string, byte[]> Files);
}
