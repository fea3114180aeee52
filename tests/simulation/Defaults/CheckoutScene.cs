using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Local;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Histories;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Simulation.Defaults;

/// <summary>A checkout from which the real command line deploys the stack <c>app</c> to a simulated cluster.</summary>
public abstract class CheckoutScene : IAsyncLifetime
{
    /// <summary>The keys of a service that runs until it is stopped.</summary>
    private protected const string Idle = "image: localhost:1/app, command: [idle]";

    private readonly string root = Directory.CreateDirectory($"/dev/shm/orch-test-{Guid.NewGuid():N}").FullName;
    private SimulatedDaemon daemon = null!;

    private protected SimulatedCluster Cluster { get; private set; } = null!;

    private protected string Home => $"{root}/home";

    /// <summary>The variables of the user's shell.</summary>
    private protected Dictionary<string, string> Variables { get; } = [];

    private protected virtual int Workers => 0;

    private string Folder => $"{Home}/project";

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root for the attributes trusted.*");
        ThreadPool.SetMinThreads(4 * Environment.ProcessorCount, 1); // the client blocks its thread while another one responds
        var builds = new BuildStorage(root, TimeProvider.System);
        var store = await ImageStore.OpenAsync(new() { DataRoot = root }, builds, CancellationToken.None);
        Cluster = new(root, store.Files, Workers);
        daemon = new(Cluster);
        await daemon.StartAsync();
        Directory.CreateDirectory(Folder);
    }

    public async ValueTask DisposeAsync()
    {
        if (daemon is not null)
        {
            await daemon.DisposeAsync();
            foreach (var container in Cluster.Hosts.SelectMany(host => host.Containers.Values))
                container.Dispose();
            if (Directory.Exists(Cluster.HostPaths))
                FileTree.Delete(Cluster.HostPaths);
        }

        FileTree.Delete(root);
        GC.SuppressFinalize(this);
    }

    private protected void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{Folder}/{name}")!);
        File.WriteAllText($"{Folder}/{name}", text);
    }

    private protected void Delete(string name) => File.Delete($"{Folder}/{name}");

    /// <summary>Makes the folder a Git checkout that ignores these names.</summary>
    private protected void Commit(params string[] ignored)
    {
        Write(".gitignore", string.Join('\n', ignored));
        const string Script = "export GIT_CONFIG_GLOBAL=/dev/null; git init -q; git add -A; git -c user.name=t -c user.email=t@t commit -qm c";
        Assert.NotNull(LocalProgram.Ask("sh", ["-ec", Script], Folder));
    }

    /// <summary>Runs a command, and lets the cluster settle.</summary>
    /// <param name="typed">A person's answers, one letter each. Null: a script.</param>
    private protected async Task<ShellResult> RunAsync(string line, string? typed = null)
    {
        var answers = new Queue<char>(typed ?? "");
        var result = await Task.Run(() => daemon.RunAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), shell => shell with
        {
            Folder = Folder,
            Environment = new Dictionary<string, string>(Variables.UnionBy(shell.Environment, one => one.Key)) { ["HOME"] = Home },
            InputIsTerminal = typed is not null, ErrorIsTerminal = typed is not null, IsTerminal = typed is not null,
            OpenInput = () => new MemoryStream(Encoding.UTF8.GetBytes($"{answers.Dequeue()}\n")),
        }));
        Assert.Empty(answers);
        await Cluster.RunUntilAsync(() => false, TimeSpan.FromSeconds(40));
        return result;
    }

    private protected Task<ShellResult> TryAsync(string flags = "", string? typed = null) => RunAsync($"stack deploy --detach {flags} app", typed);

    private protected async Task<ShellResult> DeployAsync(string flags = "", string? typed = null) => (await TryAsync(flags, typed)).Succeeded();

    /// <summary>The codes of the questions for which a script's deploy is refused.</summary>
    private protected async Task<string> ListCodesAsync(string flags = "")
    {
        var before = Cluster.Leader.State.Services;
        var refused = await TryAsync(flags);
        Assert.Equal(1, refused.ExitCode);
        Assert.Same(before, Cluster.Leader.State.Services);
        return string.Join(' ', Regex.Matches(refused.Error, @"(?<=--accept )\w+").Select(code => code.Value));
    }

    private protected Service? Find(string service) => Cluster.Leader.State.ServiceIndex.Named($"app_{service}");

    private protected IReadOnlyList<string> EnvironmentOf(string service) => Find(service)!.Spec.TaskTemplate.ContainerSpec!.Env;

    private protected List<ServiceTask> TasksOf(string service) => [.. Cluster.Leader.State.Tasks.OfService(Find(service)!.Id)];

    private protected SimulatedContainer ContainerOf(string service) =>
        Cluster.Hosts[0].Containers.Values.Single(one => one.IsRunning && one.Service == service);
}
