using System.Collections.Immutable;
using System.Text;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Images.Build.Mounts;

/// <summary>
/// The mounts of one RUN step, from its <c>--mount</c> flags. They exist from <see cref="OpenAsync"/> to <see cref="Dispose"/>.
/// </summary>
internal sealed class StepMounts : IDisposable
{
    private const string AgentVariable = "SSH_AUTH_SOCK";

    private readonly List<IDisposable> held = [];
    private readonly List<StepMount> mounts = [];
    private readonly List<StepSecret> secrets = [];
    private readonly List<string> variables = [];

    internal ImmutableArray<StepMount> Mounts => [.. mounts];
    internal ImmutableArray<StepSecret> Secrets => [.. secrets];

    /// <summary>Variables with secrets, and the address of an SSH agent. They are not part of the image.</summary>
    internal ImmutableArray<string> Variables => [.. variables];

    /// <summary>
    /// The mounts' part of the cache key: the settings of the mounts, and the files that the step can read. Secrets and caches do not
    /// count.
    /// </summary>
    internal static string Key(RunMount mount, BuildFiles? files, CancellationToken stop)
    {
        // Reading a whole stage for each build would take long, so its layers stand for it.
        var key = files is null ? ""
            : files.Key is { } layers && mount.Source.Trim('/', '.').Length == 0 ? layers : ContentKey(mount, files, stop);
        return BuildCache.Key(
            key, mount.Kind.ToString(), mount.Source, mount.Target, mount.ReadOnly ? "ro" : "rw", mount.Id, mount.Variable ?? "");
    }

    /// <param name="used">Each mount with its absolute target, and with the files that it shows or begins with.</param>
    /// <param name="scratch">A new folder for this step.</param>
    /// <exception cref="FormatException">A secret, an agent or a source that the step needs is missing.</exception>
    internal static async Task<StepMounts> OpenAsync(
        IEnumerable<(RunMount Mount, BuildFiles? Files)> used, BuildSession session, string scratch, CancellationToken stop)
    {
        var opened = new StepMounts();
        try
        {
            foreach (var (mount, files) in used)
            {
                var own = Directory.CreateDirectory(Path.Combine(scratch, $"mount-{opened.held.Count}-{opened.mounts.Count}"));
                await opened.AddAsync(mount, files, session, own.FullName, stop);
            }
            return opened;
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        // The last one first, because a cache may be mounted below another mount.
        for (var i = held.Count - 1; i >= 0; i--)
            held[i].Dispose();
        held.Clear();
    }

    private static string ContentKey(RunMount mount, BuildFiles files, CancellationToken stop)
    {
        var source = files.View.Find(mount.Source) ?? throw Missing(mount);
        return CopySelection.Hash(CopySelection.Everything(source), stop);
    }

    private async Task AddAsync(RunMount mount, BuildFiles? files, BuildSession session, string scratch, CancellationToken stop)
    {
        var target = mount.Target;
        switch (mount.Kind)
        {
            case RunMountKind.Tmpfs:
                mounts.Add(new(target, null) { Size = mount.Size, ReadOnly = mount.ReadOnly });
                break;
            case RunMountKind.Bind:
                mounts.Add(new(target, Shown(mount, files!, scratch, upper: null)) { ReadOnly = mount.ReadOnly });
                break;
            case RunMountKind.Cache:
                // Two overlays cannot write to the same folder, so a cache that begins with files is used by one step at a time.
                var cache = await session.Storage.CacheMounts.TakeAsync(
                    files is null ? mount : mount with { Sharing = CacheSharing.Locked }, session.Request.Scoped(files?.Key ?? ""),
                    session.Request.IsForPreviews, stop);
                held.Add(cache);
                mounts.Add(
                    new(target, files is null ? cache.Path : Shown(mount, files, scratch, cache.Path)) { ReadOnly = mount.ReadOnly });
                break;
            case RunMountKind.Secret:
                await AddSecretAsync(mount, target, session.Client, stop);
                break;
            default:
                await AddAgentAsync(mount, target, session.Client, scratch, stop);
                break;
        }
    }

    /// <summary>The host's path of the mount's source, which no link of an image can lead out of it.</summary>
    private string Shown(RunMount mount, BuildFiles files, string scratch, string? upper)
    {
        if (files.View.Find(mount.Source) is null)
            throw Missing(mount);
        var overlay = MountedFolders.Open(files.Folders, scratch, upper);
        held.Add(overlay);
        return $"{overlay.Path}/{files.View.Resolve(mount.Source).Trim('/')}".TrimEnd('/');
    }

    private async Task AddSecretAsync(RunMount mount, string target, IBuildClient client, CancellationToken stop)
    {
        if (await client.SecretAsync(mount.GivenName, stop) is not { } secret)
        {
            if (mount.Required)
                throw new FormatException($"the step requires the secret {mount.GivenName}, which the build was not given: orch build --secret id={ShellQuoting.Quote(mount.GivenName)},src=FILE");
            return;
        }
        if (mount.Variable is { } variable)
            variables.Add($"{variable}={Encoding.UTF8.GetString(secret)}");
        if (target.Length > 0 || mount.Variable is null)
            secrets.Add(
                new(target.Length > 0 ? target : $"/run/secrets/{Path.GetFileName(mount.GivenName)}", mount.Uid ?? 0, mount.Gid ?? 0,
                    mount.Mode ?? 0x100, secret));
    }

    private async Task AddAgentAsync(RunMount mount, string target, IBuildClient client, string scratch, CancellationToken stop)
    {
        if (await client.AgentAsync(mount.GivenName, scratch, stop) is not { } agent)
        {
            if (mount.Required)
                throw new FormatException($"the step requires the SSH agent {mount.GivenName}, which the build was not given: orch build --ssh {ShellQuoting.Quote(mount.GivenName)}");
            return;
        }
        held.Add(agent);
        agent.ChangeOwner(mount.Uid ?? 0, mount.Gid ?? 0, mount.Mode ?? 0x180);
        var mountPath = target.Length > 0
            ? target
            : $"/run/buildkit/ssh_agent.{mounts.Count(m => m.Target.StartsWith("/run/buildkit/ssh_agent.", StringComparison.Ordinal))}";
        mounts.Add(new(mountPath, agent.Path));
        if (!variables.Exists(v => v.StartsWith(AgentVariable + "=", StringComparison.Ordinal)))
            variables.Add($"{AgentVariable}={mountPath}");
    }

    private static FormatException Missing(RunMount mount) =>
        new($"--mount: {(mount.From.Length > 0 ? mount.From : "the build context")} has no \"/{mount.Source.Trim('/')}\": not found");
}
