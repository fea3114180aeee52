using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.ProjectFiles.Resolution;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Support;
using Orchestrator.Tests.Unit.Worker.Images;
using Orchestrator.Tests.Unit.Worker.Images.ProjectFiles;

namespace Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

/// <summary>Deploys the stack <c>app</c> from a folder to a daemon that keeps the last spec, and has a real store for the files.</summary>
public abstract class MountScene : IAsyncLifetime
{
    private readonly TemporaryDirectory folder = new();
    private FileImageScene images = null!;
    private FakeEngine engine = null!;
    private IReadOnlyList<MountRecord> records = [];

    private protected StackSpec Spec { get; set; } = new();

    /// <summary>The responses of the nodes to every question.</summary>
    private protected List<PathReport> Nodes { get; } = [new() { NodeId = "a", Hostname = "host-a" }, new() { NodeId = "b", Hostname = "host-b" }];

    /// <summary>The daemon keeps the mounts' records. Otherwise it derives them from the specs, as for a stack of release 0.13.0.</summary>
    private protected bool KeepsRecords { get; set; }

    /// <summary>The code of the questions that the deploys accept.</summary>
    private protected string? Accepted { get; set; }

    private protected string[] Flags { get; set; } = [];

    private protected TimeProvider Time { get; set; } = TimeProvider.System;

    private protected int Uploads => engine.Calls.Count(call => call.Call == "POST /orch/stacks/app/files");

    public async ValueTask InitializeAsync()
    {
        images = await FileImageScene.OpenAsync();
        engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/app/mounts", (http, _) => ReplyAsync(http, ListMounts()))
            .On("POST /orch/stacks/app/mounts", (http, body) => ReplyAsync(http, Resolve(body).DryRun))
            .On("POST /orch/stacks/app/paths", (http, _) => ReplyAsync<IReadOnlyList<PathReport>>(http, Nodes))
            .On("GET /orch/stacks/app/files", async (http, _) =>
                await ReplyAsync(http, await images.Files.ReadManifestAsync(http.Request.Query["image"]!, "app", http.RequestAborted)))
            .On("GET /orch/stacks/app", (http, _) => ReplyAsync(http, Spec))
            .On("GET /services", "[]").On("GET /orch/volumes", "[]")
            .On("GET /images/db:latest/json", """{"Id":"sha256:0","Config":{"Volumes":{"/var/lib/db":{}}}}""")
            .On("GET /images/web:latest/json", """{"Id":"sha256:0"}""")
            .On("PUT /orch/stacks/app", (http, body) =>
            {
                var resolved = Resolve(body);
                if (resolved.DryRun.Problems is [_, ..] problems)
                {
                    http.Response.StatusCode = 400;
                    var reply = new ProblemsReply { Message = "refused", Problems = [.. problems.Select(text => new Problem("", text))] };
                    return ReplyAsync(http, reply);
                }

                (Spec, records) = (resolved.Spec, KeepsRecords ? resolved.Records : []);
                var warnings = resolved.Warnings.Select(warning => $"WARNING: {warning}");
                return ReplyAsync(http, new StackReply { Warnings = [.. warnings], Plan = new() { Mounts = resolved.Lines } });
            });
        engine.Otherwise = RespondAsync;
    }

    public async ValueTask DisposeAsync()
    {
        await engine.DisposeAsync();
        images.Dispose();
        folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected string At(string name) => folder[name];

    private protected void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(name))!);
        File.WriteAllText(At(name), text);
    }

    private protected Task<CliResult> TryAsync(string compose, params (string Name, string Value)[] environment)
    {
        Write("compose.yml", compose);
        string[] flags = Accepted is null ? Flags : [.. Flags, "--accept", Accepted];
        return Run.OrchAsync(
            Time,
            ["-H", $"unix://{engine.Socket}", "stack", "deploy", "--detach", "--resolve-image", "never", "-c", "compose.yml", .. flags, "app"],
            folder.Path, "", [("PATH", Environment.GetEnvironmentVariable("PATH")!), .. environment]);
    }

    /// <summary>Returns the output, followed by the warnings.</summary>
    private protected async Task<string> DeployAsync(string compose, params (string Name, string Value)[] environment)
    {
        var ran = await TryAsync(compose, environment);
        if (Uploads > 0)
            LayerOwners.SkipWithoutRoot();
        Assert.True(ran.Code == 0, ran.Error);
        return ran.Out + ran.Error;
    }

    private protected IReadOnlyList<Mount> MountsOf(string service) =>
        Spec.Services.Single(spec => spec.Name == $"app_{service}").TaskTemplate.ContainerSpec!.Mounts;

    /// <summary>Each as <c>TARGET=TYPE:SOURCE/SUBPATH</c>, without the names of images.</summary>
    private protected IEnumerable<string> Describe(string service) => MountsOf(service).Select(mount =>
        $"{mount.Target}={mount.Type}:{Path.Join(mount.Type == PathMounts.FilesType ? "" : mount.Source, mount.VolumeOptions?.Subpath)}");

    /// <summary>The files of a mount's image, as <c>NAME=TEXT</c>.</summary>
    private protected Task<List<string>> FilesOfAsync(Mount mount) => images.ListAsync(PathMounts.ImageOf(mount)!);

    private static async Task ReplyAsync<T>(HttpContext http, T value) => await http.Response.Body.WriteAsync(ModelJson.Write(value));

    private MountResolution Resolve(string body) =>
        new MountResolver("app", ModelJson.Read<StackSpec>(Encoding.UTF8.GetBytes(body)), ListMounts()).Resolve(Nodes);

    private StackMounts ListMounts() => new()
    {
        VolumesFollow = true, Records = MountRecords.Merge(records, [.. Spec.Services.Select(ServiceMounts.From)], []),
        Services =
        [
            .. from service in Spec.Services
               let container = service.TaskTemplate.ContainerSpec!
               select new ServiceMounts(service.Name, container.Image) { Mounts = container.Mounts },
        ],
    };

    private async Task RespondAsync(HttpContext http)
    {
        if (http.Request.Path == "/orch/stacks/app/files")
        {
            await ReplyAsync(http, new FileUploadReply(await images.Files.WriteAsync(http.Request.Body, "app", http.RequestAborted)));
            return;
        }

        await engine.RespondAsEmptyAsync(http);
    }
}
