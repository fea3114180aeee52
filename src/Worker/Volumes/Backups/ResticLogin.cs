using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>
/// The arguments and variables with which restic opens a repository. The password and the keys of ssh are files in this process's memory,
/// which restic and ssh open through /proc. So they are on no disk and no command line.
/// </summary>
internal sealed class ResticLogin : IDisposable
{
    private const int MaxSshLogBytes = 4096;

    private readonly List<SafeFileHandle> files = [];
    private readonly string[] secrets;
    private SafeFileHandle? sshLog;

    /// <exception cref="ResticException">The repository's name or a secret is invalid.</exception>
    internal ResticLogin(BackupAccess access)
    {
        if (BackupRepository.FindProblem(access.Repository) is { } problem)
            throw new ResticException(problem);
        var password = PasswordFile.Read(access.Password);
        if (password.Length == 0)
            throw new ResticException("the repository's password is blank: put one into the secret that 'password' names");
        var given = BackupVariables.Read(access);
        secrets = [password, .. BackupVariables.Confidential.Select(name => given.GetValueOrDefault(name, ""))];
        Variables = [.. given.Where(variable => BackupVariables.PassedOn.Contains(variable.Key, StringComparer.Ordinal))];
        List<string> arguments = [$"--repo={access.Repository}", $"--password-file={Share(access.Password)}"];
        if (given.TryGetValue(BackupVariables.CaCertificate, out var authority))
            arguments.Add($"--cacert={Share(authority)}");
        if (BackupRepository.IsSftp(access.Repository))
            arguments.Add($"--option=sftp.command={SshCommand(access.Repository, given)}");
        Arguments = arguments;
    }

    internal IReadOnlyList<string> Arguments { get; }

    internal IReadOnlyList<KeyValuePair<string, string>> Variables { get; }

    /// <summary>Removes the secrets from a message. A very short one is left: the gaps in ordinary words would give it away.</summary>
    internal string Redact(string text) =>
        secrets.Where(secret => secret.Length >= 4).Aggregate(text, (rest, secret) => rest.Replace(secret, "***", StringComparison.Ordinal));

    /// <summary>
    /// Returns what ssh has reported since the last call. It writes to a file, because restic may end before it has passed on the reason
    /// for a refused login.
    /// </summary>
    internal string TakeSshErrors()
    {
        if (sshLog is null)
            return "";
        var text = new byte[MaxSshLogBytes];
        var length = RandomAccess.Read(sshLog, text, 0);
        RandomAccess.SetLength(sshLog, 0);
        return Encoding.UTF8.GetString(text, 0, length);
    }

    public void Dispose() => files.ForEach(file => file.Dispose());

    /// <summary>restic splits the command at spaces. The repository's validation allows none in the user and the host.</summary>
    private string SshCommand(string repository, Dictionary<string, string> given)
    {
        var (user, host, port) = BackupRepository.SftpServer(repository);
        string[] options =
        [
            $"IdentityFile={Share(given[BackupVariables.SshKey])}", $"UserKnownHostsFile={Share(given[BackupVariables.SshKnownHosts])}",
            "GlobalKnownHostsFile=/dev/null", "StrictHostKeyChecking=yes", "UpdateHostKeys=no", "IdentitiesOnly=yes", "BatchMode=yes",
            "ConnectTimeout=20", "ServerAliveInterval=15",
        ];
        files.Add(sshLog = CurrentProcess.MemoryFile("ssh-log"));
        return $"ssh -F /dev/null -E {PathOf(sshLog)} -o {string.Join(" -o ", options)} -l {user} -p {port} {host} -s sftp";
    }

    private string Share(string text) => Share(Encoding.UTF8.GetBytes(text.Trim() + "\n"));

    private string Share(byte[] content)
    {
        var file = CurrentProcess.SealedFile("restic-secret", content);
        files.Add(file);
        File.SetUnixFileMode(file, UnixFileMode.UserRead); // ssh refuses a key that others may read
        return PathOf(file);
    }

    private static string PathOf(SafeFileHandle file) => $"/proc/{Environment.ProcessId}/fd/{file.DangerousGetHandle()}";
}
