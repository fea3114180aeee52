using Orchestrator.Manager.Backups.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Daemon.Settings;

/// <summary>The flags for backups that a manager makes by itself.</summary>
/// <param name="Folder">The folder for them, which must exist: one that is made below an unmounted mount point would hide that.</param>
internal sealed record BackupOptions(string Folder, TimeSpan Every, int Keep, string? PassphraseFile, string? KeyFile)
{
    internal static readonly TimeSpan DefaultEvery = TimeSpan.FromHours(6);

    internal const int DefaultKeep = 10;

    /// <summary>Null without <c>--backup-to</c>.</summary>
    internal static BackupOptions? From(DaemonOptions options) => options.BackupTo is not { } folder ? null
        : new(folder, options.BackupEvery ?? DefaultEvery, options.BackupKeep ?? DefaultKeep, options.BackupPassphraseFile,
            options.BackupKey);

    internal static IEnumerable<Problem> Check(DaemonOptions options)
    {
        if (From(options) is not { } wanted)
        {
            (string Flag, bool Given)[] idle =
            [
                ("--backup-every", options.BackupEvery is not null), ("--backup-keep", options.BackupKeep is not null),
                ("--backup-passphrase-file", options.BackupPassphraseFile is not null), ("--backup-key", options.BackupKey is not null),
            ];
            return idle.Where(i => i.Given).Select(i => new Problem(i.Flag, "only applies together with --backup-to"));
        }

        var problems = new List<Problem>();
        if (!Path.IsPathRooted(wanted.Folder))
            problems.Add(new("--backup-to", $"'{wanted.Folder}' must be an absolute path"));
        if (wanted.Every < TimeSpan.FromMinutes(1))
            problems.Add(new("--backup-every", "must be at least 1m"));
        if (wanted.Keep < 1)
            problems.Add(new("--backup-keep", $"{wanted.Keep} must be at least 1"));
        if ((wanted.PassphraseFile ?? wanted.KeyFile) is null)
            problems.Add(
                new("--backup-to",
                    "needs --backup-key or --backup-passphrase-file, because a backup holds the swarm's secrets and the key of its CA"));
        else if (Try(wanted.Secret) is { } reason)
            problems.Add(new(wanted.PassphraseFile is null ? "--backup-key" : "--backup-passphrase-file", reason));
        return problems;
    }

    /// <summary>Reads the file again for each backup, so that a new passphrase needs no restart.</summary>
    /// <exception cref="BackupException">It cannot be used.</exception>
    internal BackupSecret Secret()
    {
        var secret = new BackupSecret(Read(PassphraseFile, ReadPassphrase), Read(KeyFile, InputFile.ReadText));
        secret.Check();
        return secret;
    }

    private static string ReadPassphrase(string path) => PasswordFile.ReadPassphrase(InputFile.Read(path));

    private static string? Read(string? path, Func<string, string> read)
    {
        try
        {
            return path is null ? null : read(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupException($"{path} cannot be read: {e.Message}", e);
        }
    }

    private static string? Try(Func<BackupSecret> read)
    {
        try
        {
            read();
            return null;
        }
        catch (BackupException unusable)
        {
            return unusable.Message;
        }
    }
}
