using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Images;

/// <summary><c>orch build watch …</c>: builds a branch whenever it moves.</summary>
internal static class BuildWatchCommands
{
    internal static Command Create(Shell shell)
    {
        var tag = Flags.Text("--tag", "Name and optionally a tag of the image", "name", "-t");
        var stack = Flags.Text("--stack", "After each build, deploy this stack file from the build's folder", "file");
        var push = Flags.Switch("--push", "Push the image to the registry that its name specifies");
        var name = Flags.Text("--name", "Name of the watch and of its stack (default: the repository name)");
        var source = Flags.One("URL#BRANCH:FOLDER");
        var watch = new Command("watch", "Watch a Git branch, and build it on the leading manager whenever it changes")
            .WithAction(shell, [tag, stack, push, name, source], async (call, stop) =>
        {
            var wanted = new BuildWatch
            {
                Name = call.Get(name) ?? NameOf(call.Get(source)), Source = call.Get(source),
                Tag = call.Get(tag) ?? throw new CommandException(
                    "--tag is missing: specify the name of the image to build. To deploy a folder of stack files, use orch stack watch"),
                Stack = call.Get(stack) ?? "", Push = call.Get(push),
            };
            if (!ImageReference.TryParse(wanted.Tag, out _, out var problem))
                throw new CommandException($"--tag: {problem}");
            return await StoreAsync(call, wanted, stop);
        });
        return AddSubcommands(watch, shell, _ => true, ["Name", "Source", "Tag", "State", "At"]);
    }

    internal static async Task<int> StoreAsync(Invocation call, BuildWatch watch, CancellationToken stop)
    {
        try
        {
            await call.Client.SendAsync<ConfigSpec, CreatedReply>(HttpMethod.Post, "/configs/create", watch.ToConfig(), stop);
        }
        catch (EngineException taken) when (taken.Status == 409)
        {
            var remove = $"orch {(watch.IsOfStack ? "stack" : "build")} watch rm {ShellQuoting.Quote(watch.Name)}";
            throw new CommandException($"watch {watch.Name} already exists. To replace it, first run: {remove}");
        }

        await call.Shell.Out.WriteLineAsync(watch.Name);
        return 0;
    }

    /// <summary>Adds the subcommands that <c>build watch</c> and <c>stack watch</c> share.</summary>
    /// <param name="isListed">Chooses the watches of <c>ls</c>.</param>
    /// <param name="columns">The default columns of <c>ls</c>.</param>
    internal static Command AddSubcommands(Command watch, Shell shell, Func<BuildWatch, bool> isListed, string[] columns)
    {
        foreach (var command in (Command[])[List(shell, isListed, columns), Logs(shell), Remove(shell), Run(shell)])
            watch.Subcommands.Add(command);
        return watch;
    }

    /// <summary>The last part of the repository's URL: <c>shop</c> for <c>https://git.example/team/shop.git#main</c>.</summary>
    private static string NameOf(string source)
    {
        var url = source.Split('#', '?')[0].TrimEnd('/');
        var last = url[(url.LastIndexOfAny(['/', ':']) + 1)..];
        return last.EndsWith(".git", StringComparison.Ordinal) ? last[..^".git".Length] : last;
    }

    private static Command List(Shell shell, Func<BuildWatch, bool> isListed, string[] columns)
    {
        var format = Flags.Format();
        return new Command("ls", "List the watched branches").Also("list").WithAction(shell, [format], async (call, stop) =>
        {
            var all = (await AllAsync(call, stop)).Select(c => BuildWatch.FromConfig(c.Spec)!).Where(isListed)
                .OrderBy(w => w.Name, StringComparer.Ordinal).ToList();
            await call.WriteAsync(Listing(call.Now, columns), all, call.Get(format));
            return 0;
        });
    }

    private static Command Logs(Shell shell)
    {
        var name = Flags.One("WATCH");
        return new Command("logs", "Show the last lines of the latest run's output").WithAction(shell, [name], async (call, stop) =>
        {
            var watch = BuildWatch.FromConfig((await FindAsync(call, call.Get(name), stop)).Spec)!;
            await call.Shell.Out.WriteLineAsync(string.Join('\n', new[] { watch.Log, watch.Problem }.Where(text => text.Length > 0)));
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var names = Flags.Several("WATCH");
        return new Command("rm", "Stop watching branches. Images and stacks are kept").Also("remove")
            .WithAction(shell, [names], (call, stop) => call.EachAsync(call.Get(names), async name =>
        {
            await call.Client.SendAsync(HttpMethod.Delete, $"/configs/{(await FindAsync(call, name, stop)).Id}", stop);
            await call.Shell.Out.WriteLineAsync(name);
        }));
    }

    private static Command Run(Shell shell)
    {
        var name = Flags.One("WATCH");
        return new Command("run", "Run again even if the branch has not changed").WithAction(shell, [name], async (call, stop) =>
        {
            var config = await FindAsync(call, call.Get(name), stop);
            if ((await call.Client.GetAsync<Swarm>("/swarm", stop)).IsPaused)
                throw new CommandException("this cluster was restored, and runs no watch until \"orch swarm resume\"");
            var next = (BuildWatch.FromConfig(config.Spec)! with { Commit = "", State = "waiting" }).ToConfig();
            await call.Client.SendAsync(HttpMethod.Post, $"/configs/{config.Id}/update?version={config.Version.Index}", next, stop);
            return 0;
        });
    }

    private static async Task<Config> FindAsync(Invocation call, string name, CancellationToken stop) =>
        (await AllAsync(call, stop)).FirstOrDefault(c => c.Spec.Name == BuildWatch.ConfigNameOf(name))
            ?? throw new CommandException($"no such watch: {name}");

    private static Task<IReadOnlyList<Config>> AllAsync(Invocation call, CancellationToken stop) =>
        call.Client.GetAsync<IReadOnlyList<Config>>(
        EngineClient.Query("/configs", ("filters", $$"""{"label":["{{BuildWatch.Marker}}"]}""")), stop);

    private static Listing<BuildWatch> Listing(DateTimeOffset now, string[] columns) => new(
        [
            new("Name", "NAME", w => w.Name),
            new("Source", "SOURCE", w => w.Source),
            new("Tag", "IMAGE", w => w.Tag),
            new("Stack", "STACK FILE", w => w.Stack),
            new("Commit", "COMMIT", w => w.Commit),
            new("State", "STATE", w => w.Problem.Length > 0 ? "the branch can't be read" : w.State.Length > 0 ? w.State : "waiting")
            {
                Severity = w => w.Problem.Length > 0 || w.State.Contains("fail", StringComparison.Ordinal) ? Severity.Bad : Severity.Plain,
            },
            new("At", "SINCE", w => w.At is { } at ? Humanized.Ago(at, now) : "") { Brief = Humanized.Abbreviate },
        ],
        columns)
    {
        Terminal = new() { Optional = ["Source", "Tag", "At"] },
    };
}
