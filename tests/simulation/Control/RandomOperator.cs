using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Control;

/// <summary>An operator that makes everyday changes at random.</summary>
internal static class RandomOperator
{
    internal static ServiceSpec Service(string name, ulong replicas = 1, string image = "web:1") => new()
    {
        Name = name,
        Mode = new() { Replicated = new() { Replicas = replicas } },
        TaskTemplate = new()
        {
            ContainerSpec = new() { Image = image },
            RestartPolicy = new() { Delay = TimeSpan.FromMilliseconds(500) },
        },
        UpdateConfig = new() { Parallelism = 1, FailureAction = "continue", Monitor = TimeSpan.FromMilliseconds(500) },
    };

    internal static void Create(SimulatedControlPlane plane, SeededRandom random)
    {
        if (plane.State.Services.Count > 4)
            return;
        var spec = Service("svc-" + plane.State.Index, (ulong)random.Below(7));
        if (random.Chance(30))
            spec = spec with { Mode = new() { Global = new() } };
        if (random.Chance(50))
            spec = spec with
            {
                EndpointSpec =
                    new() { Ports = [new() { TargetPort = 80, PublishedPort = random.Chance(50) ? 0 : 8000 + random.Below(3) }] },
            };
        if (random.Chance(40))
            spec = spec with
            {
                UpdateConfig = spec.UpdateConfig! with
                {
                    Parallelism = (ulong)random.Below(4), Order = random.Chance(50) ? "start-first" : "stop-first",
                    Delay = TimeSpan.FromMilliseconds(random.Below(2000)),
                },
            };
        if (random.Chance(40))
        {
            var name = "net-" + random.Below(3);
            var network = new NetworkCreateRequest { Name = name, EnableIpv4 = name != "net-2", EnableIpv6 = name != "net-0" };
            plane.Send((at, ids) => new CreateNetwork(new(ids.Next()), network) { At = at });
            spec = spec with { TaskTemplate = spec.TaskTemplate with { Networks = [new() { Target = name, Aliases = ["alias"] }] } };
        }

        if (random.Chance(40) && Pick(plane, random) is { } other)
        {
            var need = new ServiceDependency
            {
                Service = other.Spec.Name,
                Condition = random.Chance(50) ? DependencyCondition.Healthy : DependencyCondition.Started,
                Restart = random.Chance(30),
                Optional = random.Chance(30),
            };
            spec = spec with { Orch = new() { DependsOn = [need] } };
        }

        if (random.Chance(50))
        {
            var name = "secret-" + random.Below(4);
            // Refused when it is there.
            plane.Send((at, ids) => new CreateSecret(ids.Next(), new() { Name = name, Data = [1, 2, 3] }) { At = at });
            spec = spec with
            {
                TaskTemplate = spec.TaskTemplate with
                {
                    ContainerSpec = spec.TaskTemplate.ContainerSpec! with
                    {
                        Secrets = [new() { SecretName = name, File = new() { Name = name } }],
                    },
                },
            };
        }

        // A port in use is refused, as it should be.
        plane.Send((at, ids) => new CreateService(new(ids.Next()), spec) { At = at });
    }

    internal static void Scale(SimulatedControlPlane plane, SeededRandom random)
    {
        if (Pick(plane, random) is { Spec.Mode.Replicated: not null } service)
            plane.Update(service.Id, s => s with { Mode = new() { Replicated = new() { Replicas = (ulong)random.Below(8) } } });
    }

    internal static void ChangeImage(SimulatedControlPlane plane, SeededRandom random)
    {
        if (Pick(plane, random) is { } service)
        {
            plane.Update(service.Id, s => s with
            {
                TaskTemplate = s.TaskTemplate with
                {
                    ContainerSpec = s.TaskTemplate.ContainerSpec! with { Image = "web:" + random.Below(4) },
                },
            });
        }
    }

    internal static void Remove(SimulatedControlPlane plane, SeededRandom random)
    {
        if (Pick(plane, random) is { } service)
            plane.Send((at, _) => new RemoveService(service.Id) { At = at });
        if (plane.State.Secrets.Count > 0)
            // Refused while in use.
            plane.Send((at, _) =>
                new RemoveSecret(plane.State.Secrets.Keys.ElementAt(random.Below(plane.State.Secrets.Count))) { At = at });
        var networks = plane.State.Networks.Values.Where(n => !n.Ingress).ToList();
        if (networks.Count > 0)
            plane.Send((at, _) => new RemoveNetwork(networks[random.Below(networks.Count)].Id) { At = at }); // refused while in use
    }

    internal static void SetAvailability(SimulatedControlPlane plane, SeededRandom random)
    {
        var node = plane.State.Nodes.Values.ElementAt(random.Below(plane.State.Nodes.Count));
        var availability = (NodeAvailability)random.Below(3);
        plane.Send((at, _) => new UpdateNode(node.Id, node.Version.Index, node.Spec with { Availability = availability }) { At = at });
    }

    private static Service? Pick(SimulatedControlPlane plane, SeededRandom random)
    {
        var services = plane.State.Services.Values.Where(s => !s.PendingDelete).ToList();
        return services.Count == 0 ? null : services[random.Below(services.Count)];
    }
}
