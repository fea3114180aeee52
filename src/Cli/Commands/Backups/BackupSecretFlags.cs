using System.CommandLine;
using System.Text;
using Orchestrator.Cli.Commands.Terminals;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>The passphrase or the key of a backup.</summary>
/// <param name="Content">The passphrase as its file has it. restic gets these bytes, as it got those of the secret.</param>
internal sealed record BackupSecretInput(byte[]? Content, string? Key)
{
    /// <summary>For a backup in a file.</summary>
    internal string? Passphrase => Content is null ? null : PasswordFile.ReadPassphrase(Content);
}

/// <summary>
/// The flags for the passphrase or the key of a backup. There is no flag for the passphrase itself, because other users can see command
/// lines.
/// </summary>
internal sealed class BackupSecretFlags(string keyHelp)
{
    private const string Variable = "ORCH_BACKUP_PASSPHRASE";

    private readonly Option<string?> file = Flags.Text(
        "--passphrase-file", $"File with the passphrase (default: the environment variable {Variable}, or a prompt)", "file");
    private readonly Option<string?> key = Flags.Text("--key", keyHelp, "pem-file");

    internal Symbol[] All => [file, key];

    /// <param name="repeated">Asks twice, because a mistyped passphrase would make the backup useless.</param>
    internal async Task<BackupSecretInput> ReadAsync(Invocation call, bool repeated)
    {
        if (call.Has(file) && call.Has(key))
            throw new CommandException("--passphrase-file and --key cannot be used together: a backup is encrypted with one of them");
        if (call.Get(key) is { } pem)
            return new(null, InputFile.Text(Read(call, pem), pem));
        if (call.Get(file) is { } path)
            return new BackupSecretInput(Read(call, path), null) is { Passphrase.Length: > 0 } read ? read : throw Empty(path);
        if (call.Shell.Environment.GetValueOrDefault(Variable) is { Length: > 0 } set)
            return new(Encoding.UTF8.GetBytes(set), null);
        if (!call.Shell.InputIsTerminal)
            throw new CommandException("the backup contains the swarm's secrets and the key of its CA, so it is encrypted: use "
                + $"--passphrase-file, --key or the variable {Variable}");
        var typed = await AskAsync(call, "Passphrase of the backup: ");
        if (repeated && await AskAsync(call, "Repeat the passphrase: ") != typed)
            throw new CommandException("the two passphrases differ");
        return new(Encoding.UTF8.GetBytes(typed), null);
    }

    private static CommandException Empty(string path) => new($"--passphrase-file: {path} is empty");

    private static byte[] Read(Invocation call, string path) => InputFile.Read(Path.GetFullPath(path, call.Shell.Folder));

    private static async Task<string> AskAsync(Invocation call, string question)
    {
        await call.Shell.Error.WriteAsync(question);
        return await PasswordPrompt.ReadAsync(call.Shell);
    }
}
