using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Lab;

/// <summary><c>orch lab ls|env|logs|load</c>.</summary>
internal static class LabInfoCommands
{
    internal static Command List(Shell shell)
    {
        var flags = new LabFlags();
        var format = Flags.Format();
        var quiet = Flags.Quiet("Only display the hosts' names");
        return new Command("ls", "List a lab's hosts").Also("list", "ps").WithAction(shell, flags.With(format, quiet), async (call, stop) =>
        {
            var (paths, state) = flags.Read(call);
            var nodes = call.Get(quiet) ? null : await LabClusterJoiner.NodesAsync(paths, state, shell.Time, stop);
            var rows = state.Hosts.Select(h => LabRow.From(h, state.Cuts, nodes?.GetValueOrDefault(h.Name))).ToList();
            if (call.Get(quiet))
                await shell.Out.WriteAsync(string.Concat(rows.Select(r => r.Host + "\n")));
            else
                await call.WriteAsync(LabRow.Listing, rows, call.Get(format));
            return 0;
        });
    }

    internal static Command Env(Shell shell)
    {
        var flags = new LabFlags();
        var host = Flags.One("HOST");
        return new Command("env", "Print the variables that connect orch and docker to a host: eval \"$(orch lab env host1)\"")
            .WithAction(shell, flags.With(host), async (call, _) =>
        {
            var (paths, state) = flags.Read(call);
            var socket = paths.Socket(state.Host(call.Get(host)).Name);
            var address = ShellQuoting.Quote($"unix://{socket}");
            await shell.Out.WriteAsync($"export ORCH_HOST={address}\nexport DOCKER_HOST={address}\n");
            return 0;
        });
    }

    internal static Command Logs(Shell shell)
    {
        var flags = new LabFlags();
        var host = Flags.One("HOST");
        var tail = Flags.Integer("--tail", "Number of lines to show from the end of the logs (default all)", "int", "-n");
        var follow = Flags.Switch("--follow", "Follow log output", "-f");
        return new Command("logs", "Fetch the logs of a host's daemon")
            .WithAction(shell, flags.With(tail, follow, host), async (call, stop) =>
        {
            var (paths, state) = flags.Read(call);
            var path = paths.Log(state.Host(call.Get(host)).Name);
            if (!File.Exists(path))
                throw new CommandException($"{path} does not exist: the daemon has never been started");
            await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var reader = new StreamReader(file);
            var lines = new List<string>();
            while (await reader.ReadLineAsync(stop) is { } line)
                lines.Add(line);
            foreach (var line in call.Get(tail) is { } count ? lines.TakeLast(Math.Max(count, 0)) : lines)
                await shell.Out.WriteLineAsync(line);
            await shell.Out.FlushAsync(stop);
            while (call.Get(follow))
            {
                while (await reader.ReadLineAsync(stop) is { } line)
                    await shell.Out.WriteLineAsync(line);
                await shell.Out.FlushAsync(stop);
                await Task.Delay(TimeSpan.FromMilliseconds(200), shell.Time, stop);
            }

            return 0;
        });
    }

    internal static Command Load(Shell shell)
    {
        var flags = new LabFlags();
        var images = new Argument<string[]>("FILE|IMAGE") { Arity = ArgumentArity.OneOrMore };
        var into = Flags.List("--host", "Load only into this host; may be repeated (default: all running hosts)", "HOST");
        var from = Flags.Text(
            "--from", "Copy named images from this host, for example after a build there, instead of from this machine's daemon", "HOST");
        return new Command("load", "Load images into hosts, from archives or by name")
            .WithAction(shell, flags.With(into, from, images), async (call, stop) =>
        {
            var (paths, state) = flags.Read(call);
            var giver = call.Get(from) is { } given ? state.Host(given).Name : null;
            var hosts = call.Get(into) is { Length: > 0 } some
                ? some.Select(h => state.Host(h).Name).ToList()
                : state.Hosts.Where(h => h.Daemon?.IsAlive == true && h.Name != giver).Select(h => h.Name).ToList();
            using var own = giver is null ? null : new EngineClient(new EngineAddress(paths.Socket(giver), "lab"));
            foreach (var image in call.Get(images))
            {
                var (source, scope) = await LabImages.FindAsync(image, shell, own ?? call.Client, stop);
                using (scope)
                    await new LabImages(paths, shell).LoadAsync(hosts, source, stop);
            }

            return 0;
        });
    }
}
