using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Previews;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The inputs of a build besides its context, each by name. Flags and stack files fill them by the same rules.</summary>
internal sealed class BuildInputs
{
    internal const long MaxSecretBytes = 500 * 1024; // BuildKit's limit

    internal Dictionary<string, byte[]> Secrets { get; } = new(StringComparer.Ordinal);

    /// <summary>Sockets of SSH agents.</summary>
    internal Dictionary<string, string> Agents { get; } = new(StringComparer.Ordinal);

    internal SortedDictionary<string, string> Folders { get; } = new(StringComparer.Ordinal);

    /// <summary>Contexts that the daemon fetches.</summary>
    internal Dictionary<string, string> Urls { get; } = new(StringComparer.Ordinal);

    /// <summary>The files of this machine that no context has.</summary>
    internal UntrackedEnvFiles? Withheld { get; init; }

    /// <summary>Returns why the agent cannot be used, or null if it was added.</summary>
    /// <param name="path">Null: the socket in <c>SSH_AUTH_SOCK</c>.</param>
    internal string? AddAgent(Invocation call, string name, string? path)
    {
        var socket = path is null
            ? call.Shell.Environment.GetValueOrDefault("SSH_AUTH_SOCK") ?? ""
            : Path.GetFullPath(path, call.Shell.Folder);
        if (call.Client.Address.Path.Length == 0)
            return "an SSH agent works only if the daemon is on this host: give the build a key as a secret";
        if (socket.Length == 0)
            return "no SSH agent runs here (SSH_AUTH_SOCK is not set)";
        if (call.Shell.Files.Find(socket) is not { Kind: LocalFileKind.Socket })
            return $"{socket} is not the socket of an SSH agent; add a key to an agent with ssh-add";
        Agents[name] = socket;
        return null;
    }

    /// <summary>Returns why the context cannot be used, or null if it was added.</summary>
    internal string? AddContext(Invocation call, string name, string context)
    {
        if (ComposeBuild.IsUrl(context))
            Urls[name] = context;
        else if (Path.GetFullPath(context, call.Shell.Folder) is var folder && Directory.Exists(folder))
            Folders[name] = folder;
        else
            return $"there is no folder {folder}";
        return null;
    }
}
