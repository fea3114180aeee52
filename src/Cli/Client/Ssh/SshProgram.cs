using System.Collections.Concurrent;
using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Client.Ssh;

/// <summary>Logs in to servers with the system's ssh, so that the user's keys, agents, aliases and jump hosts apply.</summary>
internal sealed class SshProgram(string path)
{
    private const int SshFailed = 255;
    private const int MaxShownLines = 10;

    /// <summary>The passwords that sudo has accepted, by login. A server never gets the password of another one.</summary>
    private readonly ConcurrentDictionary<string, string> passwords = new(StringComparer.Ordinal);

    /// <summary>Shows a prompt and reads a password; null without a terminal.</summary>
    internal Func<string, Task<string>>? AskPassword { get; init; }

    internal Action<string> Warn { get; init; } = _ => { };

    /// <summary>Runs one of the <see cref="RemoteCommands"/>, and skips what the server's start-up files print.</summary>
    /// <param name="greeting">The command's first input. It is sent at once, so that it costs no round trip.</param>
    /// <param name="ready">The beginning of the command's own output, which stays unread.</param>
    /// <exception cref="EngineUnreachableException">The login or the command has failed. The message has the server's words.</exception>
    internal async Task<SshProcess> LogInAsync(SshAddress to, string command, byte[] greeting, string ready, CancellationToken stop)
    {
        var ssh = SshProcess.Start(path, [.. to.Login, command]);
        try
        {
            await ssh.SendAsync(greeting, stop);
            await PassSudoAsync(ssh, to, greeting, ready, stop);
            return ssh;
        }
        catch
        {
            ssh.Kill();
            await ssh.DisposeAsync();
            throw;
        }
    }

    /// <summary>The name or address to which ssh connects, after its configuration has replaced an alias.</summary>
    internal async Task<string> ReadHostNameAsync(SshAddress to, CancellationToken stop)
    {
        const string key = "hostname ";
        await using var ssh = SshProcess.Start(path, ["-G", .. to.Login]);
        var lines = Encoding.UTF8.GetString((await ssh.ReadUntilAsync([], stop)).Before).Split('\n');
        return lines.FirstOrDefault(line => line.StartsWith(key, StringComparison.Ordinal))?[key.Length..].Trim() ?? to.Host;
    }

    /// <summary>The end of a server's output, as indented lines behind a message.</summary>
    internal static string Quote(byte[] output) => string.Concat(Encoding.UTF8.GetString(output)
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).TakeLast(MaxShownLines)
        .Select(line => $"\n  {ControlCharacters.Escape(line)}"));

    private async Task PassSudoAsync(SshProcess ssh, SshAddress to, byte[] greeting, string ready, CancellationToken stop)
    {
        string? password = null;
        while (true)
        {
            var (output, marker) = await ssh.ReadUntilAsync([ready, RemoteCommands.PasswordWanted, RemoteCommands.PasswordAccepted], stop);
            if (marker == ready)
                return;
            if (marker is null)
                throw Failure(to, await ssh.WaitForExitAsync(stop), output);
            await ssh.ReadLineAsync(stop);
            if (marker == RemoteCommands.PasswordAccepted && password is not null)
            {
                passwords[to.Url] = password;
                await ssh.SendAsync((byte[])[.. Encoding.UTF8.GetBytes($"{password}\n"), .. greeting], stop);
                continue;
            }

            password = await GetPasswordAsync(to, isRepeated: password is not null);
            await ssh.SendAsync(Encoding.UTF8.GetBytes($"\n{RemoteCommands.PasswordFollows}\n{password}\n"), stop);
        }
    }

    private Task<string> GetPasswordAsync(SshAddress to, bool isRepeated)
    {
        if (!isRepeated && passwords.TryGetValue(to.Url, out var known))
            return Task.FromResult(known);
        var ask = AskPassword ?? throw new EngineUnreachableException(
            $"{to.Name}: sudo needs a password, but there is no terminal to prompt on: log in as root, or allow this user sudo without a "
            + "password (NOPASSWD). For a context it is enough that the user is in the group of the daemon's socket");
        return ask($"{(isRepeated ? "Sorry, try again. " : "")}Password for sudo on {to.Name}: ");
    }

    private static EngineUnreachableException Failure(SshAddress to, int code, byte[] output) => new((code, output) switch
    {
        (SshFailed, _) => $"{to.Name}: ssh cannot log in; its message is above{Quote(output)}",
        (_, []) => $"{to.Name}: the server closed the ssh session with exit code {code}; its message is above",
        _ => $"{to.Name}: the server closed the ssh session with exit code {code}:{Quote(output)}",
    });
}
