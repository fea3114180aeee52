using System.Formats.Tar;
using System.Text;
using Docker.DotNet;
using Docker.DotNet.Models;
using static Orchestrator.Tests.Acceptance.Clients.DockerDotNet.Steps;

namespace Orchestrator.Tests.Acceptance.Clients.DockerDotNet;

/// <summary>Everyday use of Docker.DotNet.</summary>
internal static class Program
{
    private static readonly string[] Page = ["sh", "-c", "echo page > /index.html; echo ready; exec httpd -f -p 80 -h /"];

    private static async Task Main()
    {
        using var configuration = new DockerClientConfiguration(new Uri(Environment.GetEnvironmentVariable("DOCKER_HOST")!));
        using var docker = configuration.CreateClient();
        await ImagesAsync(docker);
        await ContainersAsync(docker);
        await ClusterAsync(docker);
    }

    private static async Task ImagesAsync(DockerClient docker)
    {
        await StepAsync("the daemon is known", async () =>
        {
            await docker.System.PingAsync();
            Equal("linux", (await docker.System.GetVersionAsync()).Os);
            Equal(0, (await docker.System.GetSystemInfoAsync()).Containers);
        });
        await StepAsync("images are listed, tagged and removed", async () =>
        {
            var image = (await docker.Images.ListImagesAsync(new() { Filters = Filter("reference", "busybox") })).Single();
            await docker.Images.TagImageAsync("busybox", new() { RepositoryName = "shop/web", Tag = "1" });
            Equal(image.ID, (await docker.Images.InspectImageAsync("shop/web:1")).ID);
            Equal("shop/web:1", (await docker.Images.DeleteImageAsync("shop/web:1", new()))[0]["Untagged"]);
        });
        await StepAsync("an image is built", async () =>
        {
            var lines = new RecordingProgress<JSONMessage>();
            await docker.Images.BuildImageFromDockerfileAsync(
                new() { Tags = ["greeter:1"], BuildArgs = new Dictionary<string, string> { ["WHO"] = "eve" } },
                Tar("Dockerfile", "FROM busybox\nARG WHO\nRUN echo made by $WHO\nCMD [\"echo\", \"hello\"]\n"), [],
                new Dictionary<string, string>(), lines);
            var text = string.Concat(lines.Items.Select(l => l.Stream));
            True(text.Contains("made by eve\n", StringComparison.Ordinal)
                && text.EndsWith("Successfully tagged greeter:1\n", StringComparison.Ordinal), text);
        });
        await StepAsync("an image is saved and loaded", async () =>
        {
            using var archive = new MemoryStream();
            using (var saved = await docker.Images.SaveImageAsync("greeter:1"))
                await saved.CopyToAsync(archive);
            await docker.Images.DeleteImageAsync("greeter:1", new());
            archive.Position = 0;
            var lines = new RecordingProgress<JSONMessage>();
            await docker.Images.LoadImageAsync(new(), archive, lines);
            True(lines.Items.Any(l => l.Stream == "Loaded image: greeter:1\n"), string.Concat(lines.Items.Select(l => l.Stream)));
        });
    }

    private static async Task ContainersAsync(DockerClient docker)
    {
        await StepAsync("a container is created, started and inspected", async () =>
        {
            var created = await docker.Containers.CreateContainerAsync(new()
            {
                Name = "web",
                Image = "busybox",
                Cmd = Page,
                Env = ["A=1"],
                Labels = new Dictionary<string, string> { ["app"] = "shop" },
                ExposedPorts = new Dictionary<string, EmptyStruct> { ["80/tcp"] = default },
                Healthcheck = new()
                {
                    Test = ["CMD", "true"], Interval = TimeSpan.FromMilliseconds(200), Timeout = TimeSpan.FromSeconds(5),
                },
                HostConfig = new()
                {
                    PortBindings = new Dictionary<string, IList<PortBinding>> { ["80/tcp"] = [new() { HostPort = "0" }] },
                    Memory = 64 << 20,
                    Binds = ["data:/data"],
                    RestartPolicy = new() { Name = RestartPolicyKind.UnlessStopped },
                },
            });
            Equal(0, created.Warnings?.Count ?? 0);
            Equal(true, await docker.Containers.StartContainerAsync("web", new()));
            Equal(false, await docker.Containers.StartContainerAsync("web", new()));
            await EventuallyAsync(
                "health", async () => (await docker.Containers.InspectContainerAsync("web")).State.Health.Status == "healthy");
            var seen = await docker.Containers.InspectContainerAsync("web");
            Equal(("/web", true, RestartPolicyKind.UnlessStopped, "data"),
                (seen.Name, seen.State.Running, seen.HostConfig.RestartPolicy.Name, seen.Mounts.Single().Name));
            using var http = new HttpClient();
            Equal("page\n", await http.GetStringAsync(new Uri($"http://127.0.0.1:{seen.NetworkSettings.Ports["80/tcp"][0].HostPort}/")));
            var listed = (await docker.Containers.ListContainersAsync(new() { Filters = Filter("label", "app=shop") })).Single();
            Equal(("running", "/web", (ushort)80), (listed.State, listed.Names[0], listed.Ports[0].PrivatePort));
        });
        await StepAsync("a command runs with its input", async () =>
        {
            var cat = await docker.Exec.ExecCreateContainerAsync(
                "web", new() { Cmd = ["sh", "-c", "cat; echo done >&2"], AttachStdin = true, AttachStdout = true, AttachStderr = true });
            using var stream = await docker.Exec.StartAndAttachContainerExecAsync(cat.ID, tty: false);
            await stream.WriteAsync("typed\n"u8.ToArray(), 0, 6, default);
            stream.CloseWrite();
            Equal(("typed\n", "done\n"), await stream.ReadOutputToEndAsync(default));
            Equal(0, (await docker.Exec.InspectContainerExecAsync(cat.ID)).ExitCode);
        });
        await StepAsync("output is read", async () =>
        {
            using var log = await docker.Containers.GetContainerLogsAsync(
                "web", tty: false, new() { ShowStdout = true, ShowStderr = true });
            Equal(("ready\n", ""), await log.ReadOutputToEndAsync(default));
        });
        await StepAsync("attach carries input and output", async () =>
        {
            await docker.Containers.CreateContainerAsync(
                new() { Name = "echo", Image = "busybox", Cmd = ["cat"], OpenStdin = true, StdinOnce = true });
            using var stream = await docker.Containers.AttachContainerAsync(
                "echo", tty: false, new() { Stream = true, Stdin = true, Stdout = true, Stderr = true });
            await docker.Containers.StartContainerAsync("echo", new());
            await stream.WriteAsync("hello\n"u8.ToArray(), 0, 6, default);
            stream.CloseWrite();
            Equal(("hello\n", ""), await stream.ReadOutputToEndAsync(default));
            Equal(0, (await docker.Containers.WaitContainerAsync("echo")).StatusCode);
            await docker.Containers.RemoveContainerAsync("echo", new());
        });
        await StepAsync("files are copied", async () =>
        {
            await docker.Containers.ExtractArchiveToContainerAsync("web", new() { Path = "/tmp" }, Tar("note", "copied"));
            var downloaded = await docker.Containers.GetArchiveFromContainerAsync("web", new() { Path = "/tmp/note" }, statOnly: false);
            Equal(("note", 6L), (downloaded.Stat.Name, downloaded.Stat.Size));
            await using var archive = new TarReader(downloaded.Stream);
            using var text = new StreamReader((await archive.GetNextEntryAsync(copyData: true))!.DataStream!);
            Equal("copied", await text.ReadToEndAsync());
            True((await docker.Containers.InspectChangesAsync("web")).Any(c => c.Path == "/tmp/note"), "no change of /tmp/note");
        });
        await StepAsync("use is measured", async () =>
        {
            var seen = new RecordingProgress<ContainerStatsResponse>();
            await docker.Containers.GetContainerStatsAsync("web", new() { Stream = false }, seen);
            True(seen.Items.Single() is { Name: "/web", MemoryStats.Usage: > 0, CPUStats.CPUUsage.TotalUsage: > 0, PidsStats.Current: > 0 },
                seen.Items.Count);
            Equal("PID", (await docker.Containers.ListProcessesAsync("web", new() { PsArgs = "-o pid,comm" })).Titles[0]);
        });
        await StepAsync("a container is updated, renamed, paused and restarted", async () =>
        {
            await docker.Containers.UpdateContainerAsync(
                "web", new() { Memory = 96 << 20, MemorySwap = 96 << 20, RestartPolicy = new() { Name = RestartPolicyKind.No } });
            await docker.Containers.RenameContainerAsync("web", new() { NewName = "site" }, default);
            await docker.Containers.PauseContainerAsync("site");
            Equal(true, (await docker.Containers.InspectContainerAsync("site")).State.Paused);
            await docker.Containers.UnpauseContainerAsync("site");
            await docker.Containers.RestartContainerAsync("site", new() { WaitBeforeKillSeconds = 1 });
            Equal(96L << 20, (await docker.Containers.InspectContainerAsync("site")).HostConfig.Memory);
        });
        await StepAsync("networks connect containers", async () =>
        {
            var net = await docker.Networks.CreateNetworkAsync(new() { Name = "shop", Driver = "bridge", CheckDuplicate = true });
            await docker.Networks.ConnectNetworkAsync("shop", new() { Container = "site", EndpointConfig = new() { Aliases = ["www"] } });
            Equal("site", (await docker.Networks.InspectNetworkAsync(net.ID)).Containers.Single().Value.Name);
            await docker.Networks.DisconnectNetworkAsync("shop", new() { Container = "site" });
            await docker.Networks.DeleteNetworkAsync("shop");
        });
        await StepAsync("events tell what happened, and unused things are pruned", async () =>
        {
            using var enough = new CancellationTokenSource(TimeSpan.FromMinutes(1), TimeProvider.System);
            var seen = new RecordingProgress<Message>();
            var watching = docker.System.MonitorEventsAsync(new() { Filters = Filter("container", "site") }, seen, enough.Token);
            Equal(true, await docker.Containers.StopContainerAsync("site", new() { WaitBeforeKillSeconds = 1 }));
            await EventuallyAsync(
                "the stop's event", () => Task.FromResult(seen.Items.Any(e => e is { Type: "container", Action: "stop" })));
            await enough.CancelAsync();
            await watching.ContinueWith(_ => { }, TaskScheduler.Default);
            Equal(1, (await docker.Containers.PruneContainersAsync()).ContainersDeleted.Count);
            Equal("data", (await docker.Volumes.ListAsync()).Volumes.Single().Name);
            await docker.Volumes.RemoveAsync("data");
        });
        await StepAsync("what does not exist is not found", async () =>
        {
            try
            {
                await docker.Containers.InspectContainerAsync("site");
                throw new InvalidOperationException("it was found");
            }
            catch (DockerContainerNotFoundException)
            {
            }
        });
    }

    private static async Task ClusterAsync(DockerClient docker)
    {
        await StepAsync("a cluster is made", async () =>
        {
            // This client hands on the JSON.
            var id = (await docker.Swarm.InitSwarmAsync(new() { ListenAddr = "0.0.0.0:2377", AdvertiseAddr = "up0" })).Trim('"', '\n');
            var node = (await docker.Swarm.ListNodesAsync()).Single();
            Equal((id, "manager", true), (node.ID, node.Spec.Role, node.ManagerStatus.Leader));
            node.Spec.Labels = new Dictionary<string, string> { ["disk"] = "fast" };
            await docker.Swarm.UpdateNodeAsync(id, node.Version.Index, node.Spec);
            Equal("fast", (await docker.Swarm.InspectNodeAsync(id)).Spec.Labels["disk"]);
        });
        await StepAsync("a service runs with its secret", async () =>
        {
            var secret = await docker.Secrets.CreateAsync(new() { Name = "password", Data = "s3cret"u8.ToArray() });
            await docker.Swarm.CreateServiceAsync(new()
            {
                Service = new()
                {
                    Name = "front",
                    TaskTemplate = new()
                    {
                        ContainerSpec = new()
                        {
                            Image = "busybox",
                            Command = ["sh", "-c", "cp /run/secrets/password /index.html; exec httpd -f -p 80 -h /"],
                            Secrets = [new()
                            {
                                SecretID = secret.ID, SecretName = "password", File = new()
                                {
                                    Name = "password", UID = "0", GID = "0", Mode = 292,
                                },
                            }],
                        },
                        Placement = new() { Constraints = ["node.labels.disk==fast"] },
                    },
                    Mode = new() { Replicated = new() { Replicas = 2 } },
                    EndpointSpec = new() { Ports = [new() { Protocol = "tcp", PublishedPort = 8093, TargetPort = 80 }] },
                },
            });
            await EventuallyAsync("two tasks", async () =>
                (await docker.Tasks.ListAsync(new TasksListParameters { Filters = Filter("service", "front") }))
                    .Count(t => t.Status.State == TaskState.Running) == 2);
            using var http = new HttpClient();
            await EventuallyAsync("its page", async () =>
            {
                try
                {
                    return await http.GetStringAsync(new Uri("http://127.0.0.1:8093/")) == "s3cret";
                }
                catch (HttpRequestException)
                {
                    return false; // a task gets traffic when its program listens
                }
            });
        });
        await StepAsync("a service is scaled and removed", async () =>
        {
            var front = (await docker.Swarm.ListServicesAsync()).Single();
            front.Spec.Mode.Replicated.Replicas = 1;
            await docker.Swarm.UpdateServiceAsync(front.ID, new() { Service = front.Spec, Version = (long)front.Version.Index });
            await EventuallyAsync("one container", async () => (await docker.Containers.ListContainersAsync(new())).Count == 1);
            await docker.Swarm.RemoveServiceAsync("front");
            await EventuallyAsync(
                "no container", async () => (await docker.Containers.ListContainersAsync(new() { All = true })).Count == 0);
            await docker.Swarm.LeaveSwarmAsync(new() { Force = true });
        });
    }

    private static Dictionary<string, IDictionary<string, bool>> Filter(string name, string value) =>
        new() { [name] = new Dictionary<string, bool> { [value] = true } };

    private static MemoryStream Tar(string name, string text)
    {
        var bytes = new MemoryStream();
        using (var tar = new TarWriter(bytes, leaveOpen: true))
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text)) });
        bytes.Position = 0;
        return bytes;
    }
}
