using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Ssh;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>
/// A server on which commands run as root, one at a time, in one ssh login (<see cref="RemoteCommands.RootShell"/>). That needs nothing of
/// orch there, and no shared connections of ssh, which Windows lacks. A login that has ended is made again for the next command.
/// </summary>
internal sealed class SshHost : IDisposable
{
    private readonly string marker = $"orch-{RandomNumberGenerator.GetHexString(16)}:";
    private readonly SemaphoreSlim turn = new(1);
    private readonly Shell shell;
    private SshProcess? login;

    /// <param name="name"><c>[USER@]HOST[:PORT]</c>. An IPv6 address needs brackets only before a port.</param>
    /// <param name="options">Options of ssh_config(5).</param>
    internal SshHost(Shell shell, string name, IReadOnlyList<string> options)
    {
        var host = name[(name.LastIndexOf('@') + 1)..];
        var bracketed = host.Count(c => c == ':') > 1 && !host.StartsWith('[') ? $"{name[..^host.Length]}[{host}]" : name;
        if (SshAddress.Parse(SshAddress.Scheme + bracketed) is not { Socket: null } address)
            throw new CommandException($"'{name}' is not [USER@]HOST[:PORT]");
        this.shell = shell;
        Name = name;
        Address = address with { Options = options };
    }

    internal string Name { get; }

    internal SshAddress Address { get; }

    /// <summary>Failed logins are expected, so ssh does not print them.</summary>
    internal bool IsQuiet { get; set; }

    internal TimeProvider Time => shell.Time;

    /// <summary>A client of the server's daemon, whose calls are commands in this login. It serves no stream that lasts.</summary>
    /// <param name="socket">Null: the default.</param>
    internal EngineClient Connect(string? socket = null) => new(new("", Name) { Ssh = Address with { Socket = socket } }, shell.Time)
    {
        Dialer = () => new ShellConnection(this, socket),
    };

    internal Task<string> RunScriptAsync(string what, string script, CancellationToken stop) =>
        RunAsync(what, "sh -s", Encoding.UTF8.GetBytes(script.ReplaceLineEndings("\n")), stop);

    /// <summary>Returns the command's output. Its errors go to the user's terminal.</summary>
    /// <param name="command">One line. Other users of the server can read it, so secrets belong into the input.</param>
    /// <exception cref="CommandException">The server cannot be reached, or the command has failed.</exception>
    internal async Task<string> RunAsync(string what, string command, ReadOnlyMemory<byte> input, CancellationToken stop)
    {
        try
        {
            var (output, code) = await ExecuteAsync(command, input, stop);
            return code == 0 ? Encoding.UTF8.GetString(output) : throw Failure(what, code, output);
        }
        catch (EngineUnreachableException failure)
        {
            throw new CommandException(failure.Message);
        }
    }

    internal CommandException Failure(string what, int code, byte[] output) =>
        new($"{Name}: {what} failed with exit code {code}{SshProgram.Quote(output)}");

    /// <exception cref="EngineUnreachableException">The login has failed or has ended.</exception>
    internal async Task<(byte[] Output, int Code)> ExecuteAsync(string command, ReadOnlyMemory<byte> input, CancellationToken stop)
    {
        await turn.WaitAsync(stop);
        try
        {
            var ssh = login is { HasEnded: false } ? login : await LogInAsync(stop);
            await ssh.SendAsync((byte[])[.. Encoding.UTF8.GetBytes($"{input.Length} {command}\n"), .. input.Span], stop);
            var (output, _) = await ssh.ReadUntilAsync([marker], stop);
            return (output, int.Parse((await ssh.ReadLineAsync(stop))[marker.Length..], CultureInfo.InvariantCulture));
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException)
        {
            // The command may still run, and its output would be taken for the next one's.
            login?.Kill();
            LogOut();
            stop.ThrowIfCancellationRequested();
            throw new EngineUnreachableException($"{Name}: {failure.Message}", failure);
        }
        finally
        {
            turn.Release();
        }
    }

    public void Dispose()
    {
        LogOut();
        turn.Dispose();
    }

    private async Task<SshProcess> LogInAsync(CancellationToken stop)
    {
        LogOut();
        var address = IsQuiet ? Address with { Options = [.. Address.Options, "LogLevel=QUIET"] } : Address;
        login = await shell.Ssh.LogInAsync(address, RemoteCommands.RootShell(marker), greeting: [], marker, stop);
        await login.ReadLineAsync(stop);
        return login;
    }

    private void LogOut()
    {
        login?.Dispose();
        login = null;
    }
}
