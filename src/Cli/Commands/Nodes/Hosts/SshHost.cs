using System.ComponentModel;
using System.Diagnostics;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>
/// A remote host, on which the system's ssh runs commands. All calls share one login, so ssh asks for a password or a new host key once.
/// Its questions and errors go to the user's terminal. Data that other users of the host must not see goes through its standard input.
/// </summary>
internal sealed class SshHost : IDisposable
{
    private const int SshFailed = 255;

    private readonly string program;
    private readonly DirectoryInfo folder;

    /// <param name="name"><c>[USER@]HOST[:PORT]</c></param>
    /// <param name="options">Options of ssh_config(5).</param>
    internal SshHost(string name, IReadOnlyList<string> options, string program)
    {
        if (SshAddress.Parse(SshAddress.Scheme + name) is not { Socket: null } address)
            throw new CommandException($"'{name}' is not [USER@]HOST[:PORT]");
        this.program = program;
        folder = Directory.CreateTempSubdirectory("orch-ssh-");
        Name = name;
        Address = address with { Options = [.. options, $"ControlPath={folder.FullName}/login", "ControlMaster=auto", "ControlPersist=60"] };
    }

    internal string Name { get; }

    internal SshAddress Address { get; }

    /// <summary>Runs a command and returns its output.</summary>
    /// <param name="input">Writes the command's standard input.</param>
    /// <exception cref="CommandException">The host cannot be reached, or the command failed; it has printed why.</exception>
    internal async Task<string> RunAsync(string what, string command, Func<Stream, Task> input, CancellationToken stop)
    {
        using var ssh = Start([.. Address.Login, command]);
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
        if (File.Exists(Path.Combine(folder.FullName, "login")))
        {
            using var ssh = Start(["-q", "-O", "exit", .. Address.Login]);
            ssh.StandardInput.Close();
            ssh.WaitForExit();
        }
        folder.Delete(recursive: true);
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
