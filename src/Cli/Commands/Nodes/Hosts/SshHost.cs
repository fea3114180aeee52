using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>
/// A remote host, on which the system's ssh runs commands. All calls share one login, so ssh asks for a password or a new host key once;
/// only the ssh of Windows cannot share a login. The questions and errors of ssh go to the user's terminal. Data that other users of the
/// host must not see goes through the standard input.
/// </summary>
internal sealed class SshHost : IDisposable
{
    private const int SshFailed = 255;
    private const string SocketName = "login";

    /// <summary>macOS allows 104 bytes for the path of a socket, and ssh first makes the socket with 17 more characters.</summary>
    private const int MaxTempPathBytes = 50;

    private readonly string program;

    /// <summary>Holds the socket of the shared login; null on Windows.</summary>
    private readonly string? folder;

    /// <param name="name"><c>[USER@]HOST[:PORT]</c>. An IPv6 address needs brackets only before a port.</param>
    /// <param name="options">Options of ssh_config(5). They come first, because ssh takes the first value of each option.</param>
    internal SshHost(string name, IReadOnlyList<string> options, string program)
    {
        var host = name[(name.LastIndexOf('@') + 1)..];
        var login = host.Count(c => c == ':') > 1 && !host.StartsWith('[') ? $"{name[..^host.Length]}[{host}]" : name;
        if (SshAddress.Parse(SshAddress.Scheme + login) is not { Socket: null } address)
            throw new CommandException($"'{name}' is not [USER@]HOST[:PORT]");
        this.program = program;
        if (!OperatingSystem.IsWindows())
        {
            folder = Path.Combine(ChooseSocketParent(Path.GetTempPath()), $"orch-ssh-{RandomNumberGenerator.GetHexString(16)}");
            PrivateFiles.CreateDirectory(folder);
        }

        string[] sharing = folder is null
            ? []
            : [$"ControlPath={Path.Combine(folder, SocketName)}", "ControlMaster=auto", "ControlPersist=60"];
        Name = name;
        Address = address with { Options = [.. options, .. sharing, "ServerAliveInterval=20"] };
    }

    internal string Name { get; }

    internal SshAddress Address { get; }

    /// <summary>The temporary directory, unless its path is too long, or has a character that ssh interprets in an option.</summary>
    internal static string ChooseSocketParent(string temporary) =>
        Encoding.UTF8.GetByteCount(temporary) <= MaxTempPathBytes && !temporary.Any(" %$\"'\\".Contains) ? temporary : "/tmp";

    /// <summary>The name or address to which ssh connects, after its configuration has replaced an alias.</summary>
    internal async Task<string> ReadHostNameAsync(CancellationToken stop)
    {
        const string key = "hostname ";
        var settings = await RunAsync("ssh -G", ["-G", .. Address.Login], _ => Task.CompletedTask, stop);
        return settings.Split('\n').FirstOrDefault(line => line.StartsWith(key, StringComparison.Ordinal))?[key.Length..].Trim()
            ?? Address.Host;
    }

    /// <summary>Runs a script with sh, whichever shell the user has, and returns its output.</summary>
    /// <param name="sudo">See <see cref="RemoteHostFacts.Sudo"/>.</param>
    internal Task<string> RunScriptAsync(string what, string script, CancellationToken stop, string sudo = "") => RunAsync(
        what, $"{sudo}sh -s", input => input.WriteAsync(Encoding.UTF8.GetBytes(script.ReplaceLineEndings("\n")), stop).AsTask(), stop);

    /// <summary>Runs a command and returns its output.</summary>
    /// <param name="input">Writes the command's standard input.</param>
    /// <exception cref="CommandException">The host cannot be reached, or the command failed; it has printed why.</exception>
    internal Task<string> RunAsync(string what, string command, Func<Stream, Task> input, CancellationToken stop) =>
        RunAsync(what, [.. Address.Login, command], input, stop);

    private async Task<string> RunAsync(string what, IReadOnlyList<string> arguments, Func<Stream, Task> input, CancellationToken stop)
    {
        using var ssh = Start(arguments);
        var output = ssh.StandardOutput.ReadToEndAsync(stop);
        try
        {
            await using var to = ssh.StandardInput.BaseStream;
            await input(to);
        }
        catch (IOException)
        {
            // The command ended before it had read everything. Its exit code says whether that is a failure.
        }
        var text = await output;
        await ssh.WaitForExitAsync(stop);
        return ssh.ExitCode switch
        {
            0 => text,
            SshFailed => throw new CommandException($"{Name}: ssh cannot log in; its message is above"),
            var code => throw new CommandException($"{Name}: {what} failed with exit code {code}"),
        };
    }

    /// <summary>Ends the shared login.</summary>
    public void Dispose()
    {
        if (folder is null)
            return;
        if (File.Exists(Path.Combine(folder, SocketName)))
        {
            using var ssh = Start(["-q", "-O", "exit", .. Address.Login]);
            ssh.StandardInput.Close();
            ssh.WaitForExit();
        }
        Directory.Delete(folder, recursive: true);
    }

    private Process Start(IReadOnlyList<string> arguments)
    {
        try
        {
            return Process.Start(
                new ProcessStartInfo(program, arguments)
                {
                    RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
                })!;
        }
        catch (Win32Exception e)
        {
            throw new CommandException($"{program} cannot be started: {e.Message}; install ssh's client (Debian: openssh-client)");
        }
    }
}
