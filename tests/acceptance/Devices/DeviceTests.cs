namespace Orchestrator.Tests.Acceptance.Devices;

/// <summary>CDI devices and generic resources on two hosts. Only host2 has CDI files, whose device nodes stand in for hardware.</summary>
public sealed class DeviceTests
{
    private const string Accelerator = "--device vendor.example/accel";

    [Fact]
    public async Task A_container_gets_all_edits_and_hooks_of_its_device()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        File.Copy(Checkout.At("tests/acceptance/Devices/hook"), work.At("hook"));
        File.WriteAllText(work.At("libaccel.so.1"), "library\n");
        await CommandRunner.Machine.RunAsync($"mknod {work.At("accel0")} c 10 229");
        await InstallAsync(lab, "accel.yaml", Read("tests/acceptance/Devices/accel.yaml").Replace("WORK", work.Path));
        var (orch, run) = (lab.Orch("host2"), lab.Orch("host2").With("run --rm"));

        await run.ShowsAsync(
            $"{Accelerator}=0 busybox sh -c 'ls -l /dev/accel/0; env | grep DRIVER; id -G; cat /opt/libaccel.so'",
            "10, +229.*DRIVER=7.*4242.*library");
        await CommandRunner.Machine.EventuallyAsync(
            $"cat {work.At("hooks.log")}",
            "^prestart:creating.createRuntime:creating.createContainer:creating.poststart:running.poststop:stopped$");
        // A startContainer hook has the container's rights, and no descriptor of the launch is left.
        await run.ShowsAsync($"--init -t --user 1000 {Accelerator}=0 busybox cat /tmp/started", "CapEff:.0{16}");
        await run.ShowsAsync($"{Accelerator}=0 busybox ls /proc/self/fd", "^0.1.2.3$");
        await run.RunAsync($"-d --name long {Accelerator}=0 busybox sleep 600");
        await orch.ShowsAsync("exec long sh -c 'echo $DRIVER $(id -G)'", "7 .*4242");

        await run.RefusedAsync($"{Accelerator}=failing busybox true", "createRuntime hook /bin/sh ended with 3: no driver");
        await run.RefusedAsync($"{Accelerator}=hanging busybox true", "did not end within 1 s");
        await InstallAsync(lab, "broken.yaml", "kind: [\n");
        await lab.Orch().EventuallyAsync("node inspect --pretty host2", "broken.yaml cannot be used");
    }

    [Fact]
    public async Task No_two_tasks_have_one_GPU_even_in_a_start_first_update()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var (manager, node) = (lab.Orch(), lab.Orch("host2"));
        await InstallAsync(lab, "gpu.json", Read("examples/stacks/devices.cdi.json"));
        await manager.EventuallyAsync("node inspect --pretty host2", "vendor.example/gpu:.*0, 1");
        await node.ShowsAsync("run --rm --gpus all busybox sh -c 'echo /dev/gpu*'", "^/dev/gpu0 /dev/gpu1$");
        await manager.RefusedAsync("run --rm --gpus all busybox true", "unresolvable CDI devices every gpu");

        await manager.DeployFileAsync("examples/stacks/devices.yml", "--detach devices");
        await Wait.UntilAsync(EachHasOneAsync);
        await manager.EventuallyAsync("service ps --no-trunc devices_train", "1 gpu wanted by each task, but other tasks hold");

        await manager.RunAsync("service scale devices_train=2");
        var since = Shell.Now;
        await manager.RunAsync("service update --update-order start-first --update-monitor 1s --env-add V=2 devices_train");
        await node.ShowsAsync(
            "events --format {{.Action}} --filter event=start --filter event=die " + $"--since {since} --until {Shell.Now}",
            "^die.start.die.start$");
        await EachHasOneAsync();

        async Task EachHasOneAsync()
        {
            var tasks = await node.LinesAsync("ps -q --filter name=devices_train");
            var devices = await Task.WhenAll(tasks.Select(task => node.RunAsync($"exec {task} sh -c 'echo /dev/gpu*'")));
            Assert.Equal(["/dev/gpu0", "/dev/gpu1"], devices.Order());
        }
    }

    [Fact]
    public async Task Generic_resources_limit_the_tasks_of_a_node()
    {
        const string Offer = "--daemon-arg=--node-generic-resource";
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1", $"{Offer}=licence=3", $"{Offer}=fpga=left");
        var orch = lab.Orch();
        await orch.EventuallyAsync("node inspect --pretty host2", @"licence:\s*3");

        await orch.RunAsync("service create -d --name synth --init --replicas 3 --generic-resource fpga=1 --generic-resource licence=2 "
            + "busybox sh -c 'env | grep DOCKER_RESOURCE | sort | xargs; exec sleep 600'");
        await orch.EventuallyAsync("service logs synth", "DOCKER_RESOURCE_FPGA=left DOCKER_RESOURCE_LICENCE=2");
        await orch.EventuallyAsync("service ls", "2/3");
        await orch.RunAsync("service update -d --generic-resource-rm fpga --generic-resource-add licence=1 synth");
        await orch.EventuallyAsync("service ls", "3/3");
    }

    private static string Read(string file) => File.ReadAllText(Checkout.At(file));

    private static Task InstallAsync(LabCluster lab, string name, string text) =>
        lab.Inside("host2").WithInput(text).RunAsync($"sh -ec 'mkdir -p /run/cdi; cat >/run/cdi/{name}'");
}
