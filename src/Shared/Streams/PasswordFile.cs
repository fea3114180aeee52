using System.Text;

namespace Orchestrator.Shared.Streams;

/// <summary>Reads the file or the secret with a backup's password, for its writer and for its reader.</summary>
public static class PasswordFile
{
    /// <summary>As restic reads it: in the encoding of its byte order mark, and without white space around it.</summary>
    public static string Read(byte[] content) => StoredText.Decode(content).Trim();

    /// <summary>The passphrase of the cluster's backups. It need not be text, because random bytes are a common choice.</summary>
    public static string ReadPassphrase(byte[] content) => StoredText.Decode(content).TrimEnd('\r', '\n');

    /// <summary>
    /// The passphrases that released versions have made of this content. Backups in a repository of 0.11.0 kept the byte order mark, and
    /// backups in files keep blanks.
    /// </summary>
    public static IReadOnlyList<string> Candidates(byte[] content) =>
    [
        .. new[] { Read(content), ReadPassphrase(content), Encoding.UTF8.GetString(content).Trim() }
            .Where(passphrase => passphrase.Length > 0).Distinct(StringComparer.Ordinal),
    ];
}
