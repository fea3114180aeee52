using System.CommandLine;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>The flags that isolate the container from its host: privileges, devices, namespaces, kernel settings.</summary>
internal sealed class IsolationFlags
{
    private readonly Option<string[]> capAdd = Flags.List("--cap-add", "Add Linux capabilities", "list");
    private readonly Option<string[]> capDrop = Flags.List("--cap-drop", "Drop Linux capabilities", "list");
    private readonly Option<bool> privileged = Flags.Switch("--privileged", "Give extended privileges to this container");
    private readonly Option<string[]> securityOpt = Flags.List("--security-opt", "Security options", "list");
    private readonly Option<string[]> groupAdd = Flags.List("--group-add", "Add additional groups to join", "list");
    private readonly Option<string[]> device = Flags.List("--device", "Add a host device to the container", "list");
    private readonly Option<string[]> gpus = Flags.List("--gpus", "GPU devices to add to the container ('all' to pass all GPUs)", "gpu-request");
    private readonly Option<string[]> deviceRule = Flags.List(
        "--device-cgroup-rule", "Add a rule to the cgroup allowed devices list", "list");
    private readonly Option<string[]> sysctl = Flags.List("--sysctl", "Sysctl options", "list");
    private readonly Option<bool> init = Flags.Switch(
        "--init", "Run an init inside the container that forwards signals and reaps processes");
    private readonly Option<string?> pid = Flags.Text("--pid", "PID namespace to use");
    private readonly Option<string?> ipc = Flags.Text("--ipc", "IPC mode to use");
    private readonly Option<string?> uts = Flags.Text("--uts", "UTS namespace to use");
    private readonly Option<string?> userns = Flags.Text("--userns", "User namespace to use");
    private readonly Option<string?> cgroupns = Flags.Text("--cgroupns", "Cgroup namespace to use (host|private)");
    private readonly Option<string?> cgroupParent = Flags.Text("--cgroup-parent", "Optional parent cgroup for the container");
    private readonly Option<string[]> annotation = Flags.List(
        "--annotation", "Add an annotation to the container (passed through to the OCI runtime)", "list");

    internal IEnumerable<Option> All =>
    [
        capAdd, capDrop, privileged, securityOpt, groupAdd, device, deviceRule, sysctl, init, pid, ipc, uts, userns, cgroupns, cgroupParent,
        annotation, gpus,
    ];

    internal HostConfig Apply(Invocation call, HostConfig host) => host with
    {
        CapAdd = call.Get(capAdd) ?? [],
        CapDrop = call.Get(capDrop) ?? [],
        Privileged = call.Get(privileged),
        SecurityOpt = [.. (call.Get(securityOpt) ?? []).Select(o => SecurityFlag.Read(call.Shell.Folder, o))],
        GroupAdd = call.Get(groupAdd) ?? [],
        Devices = [.. (call.Get(device) ?? []).Where(text => !IsCdi(text)).Select(DeviceFlag.Parse)],
        DeviceRequests = [.. (call.Get(gpus) ?? []).Select(GpuFlag.Parse), .. CdiRequest([.. (call.Get(device) ?? []).Where(IsCdi)])],
        DeviceCgroupRules = call.Get(deviceRule) ?? [],
        Sysctls = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(sysctl)),
        Init = call.Has(init) ? call.Get(init) : null,
        PidMode = call.Get(pid),
        IpcMode = call.Get(ipc),
        UtsMode = call.Get(uts),
        UsernsMode = call.Get(userns),
        CgroupnsMode = call.Get(cgroupns),
        CgroupParent = call.Get(cgroupParent),
        Annotations = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(annotation)),
    };

    private static bool IsCdi(string device) => CdiName.Parse(device) is not null;

    private static DeviceRequest[] CdiRequest(string[] names) =>
        names.Length == 0 ? [] : [new() { Driver = DeviceRequest.CdiDriver, DeviceIds = names }];
}
