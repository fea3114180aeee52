using System.CommandLine;
using Orchestrator.Linux;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>Secrets, SSH agents, further contexts and caches of <c>orch build</c>.</summary>
internal sealed class BuildExtrasFlags
{
    private const long MostSecretBytes = 500 * 1024; // BuildKit's limit

    private readonly Option<string[]> secret = Flags.List(
        "--secret", "Secret to expose to the build (format: \"id=mysecret[,src=/local/secret|,env=VARIABLE]\")", "stringArray");
    private readonly Option<string[]> ssh = Flags.List("--ssh",
        "SSH agent socket to expose to the build (format: \"default|<id>[=<socket>]\"), if the daemon is on this host", "stringArray");
    private readonly Option<string[]> contexts = Flags.List(
        "--build-context", "Additional build contexts (e.g., name=path)", "stringArray");
    private readonly Option<string[]> cacheFrom = Flags.List(
        "--cache-from", "External cache sources (an image, \"type=registry,ref=NAME\" or \"type=local,src=FOLDER\")", "list");
    private readonly Option<string[]> cacheTo = Flags.List(
        "--cache-to", "Cache export destinations (\"type=registry,ref=NAME\" or \"type=local,dest=FOLDER\"; \"mode=max\")", "list");

    internal IEnumerable<Option> All => [secret, ssh, contexts, cacheFrom, cacheTo];

    internal BuildCaches Caches(Invocation call) => new(call, call.Get(cacheFrom) ?? [], call.Get(cacheTo) ?? []);

    internal BuildInputs Inputs(Invocation call, BuildCaches caches)
    {
        var (folders, others) = Contexts(call);
        foreach (var (name, folder) in caches.Folders)
            folders[name] = folder;
        return new(Secrets(call), Agents(call), folders, others);
    }

    private Dictionary<string, byte[]> Secrets(Invocation call)
    {
        var found = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var text in call.Get(secret) ?? [])
        {
            var fields = text.Split(',').Select(f => f.Split('=', 2))
                .ToLookup(f => f[0].Trim().ToLowerInvariant(), f => f.Length > 1 ? f[1] : "");
            if (fields.FirstOrDefault(f => f.Key is not ("id" or "src" or "source" or "env" or "type")) is { } unknown)
                throw new CommandException($"--secret {text}: unexpected key '{unknown.Key}' (id, src, env or type)");
            var id = fields["id"].FirstOrDefault() is { Length: > 0 } given
                ? given
                : throw new CommandException($"--secret {text}: write id=NAME,src=FILE or id=NAME,env=VARIABLE");
            found[id] = Value(call.Shell, text, new(id)
            {
                File = fields["src"].Concat(fields["source"]).FirstOrDefault(),
                Variable = fields["env"].FirstOrDefault(),
                Type = fields["type"].FirstOrDefault(),
            });
        }
        return found;
    }

    /// <summary>The agents' sockets by name.</summary>
    private Dictionary<string, string> Agents(Invocation call)
    {
        var found = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var text in call.Get(ssh) ?? [])
        {
            var parts = text.Split('=', 2);
            var socket = parts.Length > 1
                ? Path.GetFullPath(parts[1], call.Shell.Folder)
                : call.Shell.Environment.GetValueOrDefault("SSH_AUTH_SOCK") ?? "";
            if (call.Client.Address.Path.Length == 0)
                throw new CommandException("--ssh works only if the daemon is on this host: give the build a key with --secret");
            if (socket.Length == 0)
                throw new CommandException($"--ssh {text}: no SSH agent runs here (SSH_AUTH_SOCK is not set)");
            if (FileOps.Status(socket) is not { Kind: FileKind.Socket })
                throw new CommandException($"--ssh {text}: {socket} is not the socket of an SSH agent; add a key to an agent with ssh-add");
            found[parts[0]] = socket;
        }
        return found;
    }

    /// <summary>Folders by name, and the other contexts as they are written.</summary>
    private (SortedDictionary<string, string> Folders, Dictionary<string, string> Others) Contexts(Invocation call)
    {
        var (folders, others) = (new SortedDictionary<string, string>(StringComparer.Ordinal),
            new Dictionary<string, string>(StringComparer.Ordinal));
        foreach (var text in call.Get(contexts) ?? [])
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } name, { Length: > 0 } value])
                throw new CommandException($"--build-context {text}: write NAME=PATH, NAME=URL or NAME=docker-image://IMAGE");
            if (value.Contains("://", StringComparison.Ordinal) || value.StartsWith("git@", StringComparison.Ordinal))
                others[name] = value;
            else if (Path.GetFullPath(value, call.Shell.Folder) is var folder && Directory.Exists(folder))
                folders[name] = folder;
            else
                throw new CommandException($"--build-context {text}: there is no folder {folder}");
        }
        return (folders, others);
    }

    private static byte[] Value(Shell shell, string text, SecretSource source)
    {
        var (id, file, variable, type) = (source.Id, source.File, source.Variable, source.Type);
        if (variable is null && (type == "env" || (file is null && type != "file" && shell.Environment.ContainsKey(id))))
            variable = file ?? id;
        if (variable is not null)
        {
            return shell.Environment.TryGetValue(variable, out var value)
                ? System.Text.Encoding.UTF8.GetBytes(value)
                : throw new CommandException($"--secret {text}: the variable {variable} is not set");
        }
        var path = Path.GetFullPath(file ?? id, shell.Folder);
        if (!File.Exists(path))
            throw new CommandException($"--secret {text}: there is no file {path}");
        return new FileInfo(path).Length <= MostSecretBytes
            ? File.ReadAllBytes(path)
            : throw new CommandException($"--secret {text}: {path} is larger than {MostSecretBytes} bytes");
    }

    /// <summary>Where a secret comes from.</summary>
    private sealed record SecretSource(string Id)
    {
        internal string? File { get; init; }
        internal string? Variable { get; init; }

        /// <summary><c>file</c> or <c>env</c>; null: whichever exists.</summary>
        internal string? Type { get; init; }
    }
}
