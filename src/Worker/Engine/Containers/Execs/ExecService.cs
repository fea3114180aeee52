using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers.Cdi;
using Orchestrator.Worker.Engine.Containers.Health;
using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Execs;

/// <summary>Creates and runs execs: additional programs in running containers.</summary>
internal sealed class ExecService : IAsyncDisposable
{
    private const int NoProgram = 126;

    /// <summary>
    /// The time for which output is still read after a program has ended. A process that it left behind may keep the output open.
    /// </summary>
    private static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum time that a resize waits for the program to start: clients send the size as soon as they have asked for the start.
    /// Docker waits as long.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    private readonly ContainerServices services;
    private readonly ContainerIndex index;
    private readonly ExecRegistry registry;
    private readonly ExecWatches watches;

    internal ExecService(ContainerServices services, ContainerIndex index)
    {
        (this.services, this.index) = (services, index);
        registry = new ExecRegistry(services.Time);
        watches = new ExecWatches(
            services.Time, services.Log, exec =>
                Publish(exec, "exec_die", ("exitCode", exec.State.ExitCode!.Value.ToString(CultureInfo.InvariantCulture))));
    }

    /// <summary>Creates a console, without starting it, and returns its id.</summary>
    /// <exception cref="ContainerConflictException">The container is not running.</exception>
    /// <exception cref="InvalidContainerException">The request is invalid; the exception lists all problems.</exception>
    internal string Create(string reference, ExecCreateRequest request) => Create(reference, request, isConsole: true);

    /// <exception cref="ExecNotFoundException">There is no such exec.</exception>
    internal Exec Find(string id) => registry.Find(id);

    internal bool Has(string id) => registry.Has(id);

    /// <summary>The container's execs that have not ended; null when there are none.</summary>
    internal IReadOnlyList<string>? ActiveIdsFor(string containerId) => registry.ActiveIdsFor(containerId);

    /// <inheritdoc cref="ExecRegistry.ListConsoles"/>
    internal List<Exec> ListConsoles(string containerId) => registry.ListConsoles(containerId);

    internal void Forget(string containerId) => registry.Forget(containerId);

    /// <summary>Reserves the start of an exec, which can be started only once.</summary>
    /// <exception cref="ContainerConflictException">The exec was started already, or its container is paused.</exception>
    /// <exception cref="ExecNotFoundException">There is no such exec, or it belongs to a run of the container that has ended.</exception>
    internal Exec Begin(string id)
    {
        var exec = registry.Find(id);
        var container = index.Find(exec.ContainerId).Snapshot;
        if (!container.IsRunning || container.State.StartedAt != exec.RunStartedAt)
            throw new ExecNotFoundException($"{id}: its container has stopped since it was created");
        container.RefuseUnlessUsable("exec");
        return exec.TryBegin() ? exec : throw new ContainerConflictException($"Exec command {exec.Id} was started already");
    }

    /// <summary>Starts an exec that <see cref="Begin"/> returned. The caller reads its output until <see cref="Exec.Release"/>.</summary>
    /// <exception cref="ContainerStartException">The program could not be started; the exec has then ended.</exception>
    internal async Task<IExecSession> StartAsync(Exec exec, IReadOnlyList<int> size, bool detached, CancellationToken stop)
    {
        Publish(exec, $"exec_start: {string.Join(' ', exec.Request.Cmd)}");
        IExecSession session;
        try
        {
            var launch = await LaunchAsync(exec, size, detached, stop);
            session = await services.Runtime.ExecAsync(exec.ContainerId, launch, CancellationToken.None);
        }
        catch (Exception e) when (e is RuntimeException or InvalidContainerException or ContainerNotFoundException or ImageException
            or IOException)
        {
            var code = e is RuntimeException { ExitCode: 126 or 127 } runtime ? runtime.ExitCode : NoProgram;
            exec.Ended(code, services.Time.GetUtcNow());
            throw new ContainerStartException(e.Message, code, e);
        }

        exec.Started(session, services.Time.GetUtcNow());
        if (exec.IsConsole)
            services.MemoryEvents.ReportArrival();
        if (detached)
            exec.Release();
        watches.Add(exec, session);
        return session;
    }

    /// <summary>Runs a program in a container and waits for its end. When the wait is cancelled, the program is killed.</summary>
    /// <exception cref="ContainerNotFoundException">There is no such container.</exception>
    /// <exception cref="ContainerConflictException">The container is not running.</exception>
    /// <param name="readOutput">
    /// Reads the standard output to its end, which is then not in the result. Its failure kills the program.
    /// </param>
    internal async Task<ExecResult> RunAsync(
        string reference, ExecCreateRequest request, CancellationToken stop, Func<Stream, Task>? readOutput = null)
    {
        var exec = Begin(Create(reference, request with { AttachStdout = true, AttachStderr = true }, isConsole: false));
        var output = new OutputTail();
        using var reads = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            var session = await StartAsync(exec, [], detached: false, stop);
            var reading = Task.WhenAll(
                output.ReadAsync(readOutput is null ? session.Output : null, reads.Token), output.ReadAsync(session.Error, reads.Token));
            try
            {
                await (readOutput?.Invoke(session.Output!) ?? Task.CompletedTask);
                await exec.Done.WaitAsync(stop);
                reads.CancelAfter(OutputGrace);
            }
            catch (Exception e) when (e is OperationCanceledException or IOException)
            {
                await reads.CancelAsync();
                await session.SignalAsync(Signals.Kill);
                throw;
            }
            finally
            {
                await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return new ExecResult(exec.State.ExitCode ?? NoProgram, output.ToString());
        }
        catch (ContainerStartException e)
        {
            return new ExecResult(e.ExitCode, e.Message);
        }
        finally
        {
            exec.Release();
        }
    }

    /// <summary>Runs a check once, as a health check runs: it is not listed among the execs and makes no events.</summary>
    /// <exception cref="ContainerNotFoundException">There is no such container.</exception>
    internal async Task<HealthProbe> ProbeAsync(string container, HealthCheck check, CancellationToken stop, ProbeOutput? stdout = null)
    {
        var launch = await LaunchAsync(new Exec("", container, new() { Cmd = check.Command }), [], detached: false, stop);
        return await new ProbeRunner(services.Runtime, services.Time).RunAsync(container, launch.Process, check.Timeout, stop, stdout);
    }

    /// <exception cref="ContainerConflictException">The program has ended, or nobody starts it.</exception>
    internal async Task ResizeAsync(string id, int rows, int columns, CancellationToken stop)
    {
        var exec = registry.Find(id);
        await exec.StartTried.WaitAsync(StartTimeout, services.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (exec.State.Stage != ExecStage.Running || exec.Session is not { } session)
            throw new ContainerConflictException($"exec {id} is not running");
        await session.ResizeAsync(rows, columns);
    }

    /// <summary>A client detached from an exec's terminal; the program keeps running.</summary>
    internal void Detached(Exec exec) => Publish(exec, "exec_detach");

    /// <summary>Stops watching the execs. Their programs keep running.</summary>
    public async ValueTask DisposeAsync()
    {
        await watches.DisposeAsync();
        registry.Dispose();
    }

    private string Create(string reference, ExecCreateRequest request, bool isConsole)
    {
        var snapshot = index.Find(reference).Snapshot;
        var problems = new List<Problem>();
        ExecProcessPlan.Check(request, problems);
        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
        snapshot.RefuseUnlessUsable("exec", reference);
        var exec = new Exec(IdText.Host(RandomNumberGenerator.GetBytes(32)), snapshot.Id, request)
        {
            RunStartedAt = snapshot.State.StartedAt, IsConsole = isConsole,
        };
        registry.Add(exec);
        Publish(exec, $"exec_create: {string.Join(' ', request.Cmd)}");
        return exec.Id;
    }

    private async Task<ExecLaunch> LaunchAsync(Exec exec, IReadOnlyList<int> size, bool detached, CancellationToken stop)
    {
        var snapshot = index.Find(exec.ContainerId).Snapshot;
        var (request, container) = (exec.Request, snapshot.Container);
        var user = await FindUserAsync(container, string.IsNullOrEmpty(request.User) ? container.Config.User ?? "" : request.User, stop);
        var host = exec.IsConsole ? OomScorePlan.ForArrival(container, services.MemoryEvents) : OomScorePlan.ForOwnWork(container);
        var process = SpecPlan.Process(container.Config, host, user.Ids, services.Facts) with
        {
            ApparmorProfile = services.AppArmor.ForExec(container.HostConfig, snapshot.State.Pid),
        };
        var hostname = SpecPlan.Hostname(container.Id, container.Config, container.HostConfig, services.Facts);
        var edits = services.Cdi.ResolveIfPresent(container.HostConfig);
        var config = container.Config with
        {
            Env =
            [
                .. LinkPlan.Variables(container, reference => index.TryFind(reference)?.Snapshot), .. container.Config.Env,
                .. edits.SelectMany(edit => edit.Env),
            ],
        };
        return new ExecLaunch
        {
            ExecId = exec.Id,
            Process = ExecProcessPlan.Build(request, CdiPlan.Apply(process, edits), config, hostname, user.Home),
            Stdin = request.AttachStdin && !detached,
            Stdout = (request.AttachStdout || request.Tty) && !detached,
            Stderr = request.AttachStderr && !detached,
            Console = ConsoleSizes.From(size) ?? ConsoleSizes.From(request.ConsoleSize),
        };
    }

    private async Task<UserPlan> FindUserAsync(StoredContainer container, string user, CancellationToken stop)
    {
        var layers = await services.Images.AcquireLayersAsync(container.ImageId, container.Id, stop);
        var upper = new ContainerDirectory(services.Root, container.Id).Upper;
        return ContainerUser.Find([upper, .. layers.LowerDirs], user, container.HostConfig.GroupAdd);
    }

    private void Publish(Exec exec, string action, params ReadOnlySpan<(string Name, string Value)> more)
    {
        if (index.TryGet(exec.ContainerId) is { } supervisor) // else the container was removed
            services.Events.Publish(supervisor.Snapshot.Container, action, [("execID", exec.Id), .. more]);
    }
}
