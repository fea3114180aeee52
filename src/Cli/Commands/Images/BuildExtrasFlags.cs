using System.CommandLine;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>Secrets, SSH agents, further contexts and caches of <c>orch build</c>.</summary>
internal sealed class BuildExtrasFlags
{
    private readonly Option<string[]> secret = Flags.List(
        "--secret", "Secret to expose to the build (format: \"id=mysecret[,src=/local/secret|,env=VARIABLE]\")", "stringArray");
    private readonly Option<string[]> ssh = Flags.List("--ssh",
        "SSH agent socket to expose to the build (format: \"default|<id>[=<socket>]\"), if the daemon is on this machine", "stringArray");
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
        var inputs = new BuildInputs();
        AddContexts(call, inputs);
        foreach (var (name, folder) in caches.Folders)
            inputs.Folders[name] = folder;
        AddSecrets(call, inputs);
        AddAgents(call, inputs);
        return inputs;
    }

    private void AddSecrets(Invocation call, BuildInputs inputs)
    {
        foreach (var text in call.Get(secret) ?? [])
        {
            var fields = new FlagFields("--secret", text);
            var source = new SecretSource(fields.Required("id"), fields.Get("src", "source"), fields.Get("env"), fields.Get("type"));
            fields.Check();
            inputs.Secrets[source.Id] = Value(call.Shell, text, source);
        }
    }

    private void AddAgents(Invocation call, BuildInputs inputs)
    {
        foreach (var text in call.Get(ssh) ?? [])
        {
            var parts = text.Split('=', 2);
            if (inputs.AddAgent(call, parts[0], parts.ElementAtOrDefault(1)) is { } problem)
                throw new CommandException($"--ssh {text}: {problem}");
        }
    }

    private void AddContexts(Invocation call, BuildInputs inputs)
    {
        foreach (var text in call.Get(contexts) ?? [])
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } name, { Length: > 0 } value])
                throw new CommandException($"--build-context {text}: write NAME=PATH, NAME=URL or NAME=docker-image://IMAGE");
            if (inputs.AddContext(call, name, value) is { } problem)
                throw new CommandException($"--build-context {text}: {problem}");
        }
    }

    private static byte[] Value(Shell shell, string text, SecretSource source)
    {
        var (id, file, variable, type) = source;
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
        using var content = File.OpenRead(path);
        return InputFile.ReadUpTo(content, (int)BuildInputs.MaxSecretBytes + 1) is { LongLength: <= BuildInputs.MaxSecretBytes } bytes
            ? bytes
            : throw new CommandException($"--secret {text}: {path} is larger than {BuildInputs.MaxSecretBytes} bytes");
    }

    /// <summary>The source of a secret: a file or a variable.</summary>
    private sealed record SecretSource(string Id, string? File, string? Variable, string? Type);
}
