using System.CommandLine;
using Orchestrator.Cli.Commands.Terminals;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary>
/// The flags for the passphrase or the key of a backup. There is no flag for the passphrase itself, because other users can see command
/// lines.
/// </summary>
internal sealed class BackupSecretFlags(string keyHelp)
{
    private const string Variable = "ORCH_BACKUP_PASSPHRASE";

    private readonly Option<string?> file = Flags.Text(
        "--passphrase-file", $"File with the passphrase (default: the variable {Variable}, or a question)", "file");
    private readonly Option<string?> key = Flags.Text("--key", keyHelp, "pem-file");

    internal Symbol[] All => [file, key];

    /// <param name="repeated">Asks twice, because a mistyped passphrase would make the backup useless.</param>
    internal async Task<(string? Passphrase, string? Key)> ReadAsync(Invocation call, bool repeated)
    {
        if (call.Has(file) && call.Has(key))
            throw new CommandException("--passphrase-file and --key cannot be used together: a backup is sealed by one of them");
        if (call.Get(key) is { } pem)
            return (null, Read(call, pem));
        if (call.Get(file) is { } path)
            return (Read(call, path).TrimEnd('\r', '\n') is { Length: > 0 } read
                ? read
                : throw new CommandException($"--passphrase-file: {path} is empty"), null);
        if (call.Shell.Environment.GetValueOrDefault(Variable) is { Length: > 0 } set)
            return (set, null);
        if (!call.Shell.InputIsTerminal)
            throw new CommandException($"the backup holds the swarm's secrets and the key of its CA, so it is sealed: give --passphrase-file, --key or the variable {Variable}");
        var typed = await AskAsync(call, "Passphrase of the backup: ");
        if (repeated && await AskAsync(call, "Repeat the passphrase: ") != typed)
            throw new CommandException("the two passphrases differ");
        return (typed, null);
    }

    private static string Read(Invocation call, string path) => InputFile.ReadText(Path.GetFullPath(path, call.Shell.Folder));

    private static async Task<string> AskAsync(Invocation call, string question)
    {
        await call.Shell.Error.WriteAsync(question);
        return await PasswordPrompt.ReadAsync(call.Shell);
    }
}
