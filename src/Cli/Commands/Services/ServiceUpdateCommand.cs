using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary><c>orch service update</c></summary>
internal static class ServiceUpdateCommand
{
    internal static Command Create(Shell shell)
    {
        var flags = new ServiceFlags(add: "-add");
        var removals = new RemovalFlags();
        var payloads = PayloadFlags.ForUpdate();
        var routes = RouteFlags.ForUpdate();
        var image = Flags.Text("--image", "Service image tag");
        var args = Flags.Text("--args", "Service command args", "command");
        var force = Flags.Switch("--force", "Force update even if no changes require it, and do not ask before a destructive change");
        var rollback = Flags.Switch("--rollback", "Rollback to previous specification");
        var resolve = Flags.Switch("--no-resolve-image", "Do not query the registry to resolve image digest and supported platforms");
        var auth = Flags.Switch("--with-registry-auth", "Send registry authentication details to the nodes");
        var detach = Flags.Switch("--detach", "Exit immediately instead of waiting for the service to converge", "-d");
        var quiet = Flags.Quiet("Suppress progress output");
        var (consent, name) = (new ConsentFlags(), Flags.One("SERVICE"));
        Option[] changes = [image, args, force, resolve, auth, .. removals.All, .. flags.All, .. payloads.All, .. routes.All];
        return new Command("update", "Update a service")
            .WithAction(shell, [rollback, consent.Accept, detach, quiet, .. changes, .. NoOpFlags.ForServices, name], async (call, stop) =>
        {
            var prompt = consent.Read(call, isForced: false); // the manager reads --force from the spec
            if (call.Get(rollback))
            {
                return changes.Any(call.Has)
                    ? throw new CommandException("other flags may not be combined with --rollback")
                    : await ServiceRollbackCommand.RunAsync(
                        call, new(call.Get(name)) { Quiet = call.Get(quiet), Detach = call.Get(detach) }, prompt, stop);
            }

            var service = await call.ServiceAsync(call.Get(name), stop);
            var wait = new ServiceWaiter(call) { Quiet = call.Get(quiet) };
            await wait.RecordBaselineAsync(Flags.Filters(null, ("service", service.Id.Value)), stop);
            var spec = await removals.ApplyAsync(call, service.Spec, stop);
            var task = spec.TaskTemplate;
            var container = task.ContainerSpec ?? new ContainerSpec();
            spec = payloads.Apply(call, flags.Apply(call, spec with
            {
                TaskTemplate = task with
                {
                    ForceUpdate = task.ForceUpdate + (call.Get(force) ? 1UL : 0),
                    ContainerSpec = container with
                    {
                        Image = call.Get(image) ?? container.Image,
                        Args = call.Get(args) is { } text ? Words(text) : container.Args,
                    },
                },
            }, []));
            spec = AutoscaleFlags.KeepCount(service, routes.Apply(call, spec), flags.StatesReplicas(call));
            if (call.Get(image) is { } wanted && !call.Get(resolve))
                spec = spec.WithImage(await ChooseImageAsync(call, service.Spec, wanted, stop));
            string[] pulled = call.Has(image) || call.Get(force) ? [spec.TaskTemplate.ContainerSpec!.Image] : [];
            var asked = call.Get(auth)
                ? RegistryHeader.From(await call.CredentialsAsync(spec.TaskTemplate.ContainerSpec!.Image, stop))
                : await call.PullCredentialsAsync(pulled, stop);
            await SendAsync(call, service, spec, stop, asked, prompt);
            await call.Shell.Out.WriteLineAsync(call.Get(name));
            return call.Get(detach) ? 0 : await wait.WaitAsync([service.Id.Value], $"orch service ps {spec.Name}", stop);
        });
    }

    /// <summary>Replaces the service's spec. The daemon rejects the change if the service has been changed since it was read.</summary>
    internal static async Task SendAsync(
        Invocation call, Service service, ServiceSpec spec, CancellationToken stop, RegistryHeader? asked = null,
        QuestionPrompt? prompt = null)
    {
        spec = await AccessSupport.FitAsync(call, spec, stop);

        // An empty address removes the old one. Without an address, the port would keep it.
        if (spec.EndpointSpec is { Ports.Count: > 0 } endpoint)
            spec = spec with
            {
                EndpointSpec = endpoint with { Ports = [.. endpoint.Ports.Select(p => p with { HostIp = p.HostIp ?? "" })] },
            };

        var reply = await (prompt ?? new(call, isForced: false)).SendAsync(
            EngineClient.Query($"/services/{service.Id.Value}/update", ("version", $"{service.Version.Index}")),
            path => call.Client.SendAsync<ServiceSpec, ServiceUpdateReply>(HttpMethod.Post, path, spec, stop, asked), stop);
        await PlanText.WarnAsync(call, reply.Warnings);
    }

    private static async Task<ServiceImage> ChooseImageAsync(Invocation call, ServiceSpec deployed, string image, CancellationToken stop)
    {
        if (image.StartsWith("sha256:", StringComparison.Ordinal))
            return new(image);
        var wanted = new WantedImage(deployed.Name, image, deployed) { IsDemanded = true };
        return (await new ImageChooser(call).ChooseAsync([wanted], stop))[deployed.Name].Image;
    }

    private static IReadOnlyList<string> Words(string text)
    {
        var words = Compose.Values.ShellWords.Split(text);
        return words.Error is null ? words.Value : throw new CommandException($"--args: {words.Error}");
    }
}
