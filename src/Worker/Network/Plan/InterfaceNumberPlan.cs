namespace Orchestrator.Worker.Network.Plan;

/// <summary>Chooses the number of a container's interface, from which its name and that of the host's end follow.</summary>
internal static class InterfaceNumberPlan
{
    /// <summary>Interfaces with names of their own are numbered from here, so that the others still begin with <c>eth0</c>.</summary>
    internal const int FirstNamed = 16;

    /// <summary>The numbers of a container with the most networks are below this.</summary>
    internal const int Limit = 2 * FirstNamed;

    /// <param name="prefix">The network's beginning of names; null: <c>eth</c>.</param>
    /// <param name="present">The container's interfaces so far.</param>
    /// <exception cref="NetworkException">The container has an interface with the requested name.</exception>
    internal static int Choose(SandboxRequest container, EndpointRequest wanted, string? prefix, IReadOnlyCollection<EndpointInfo> present)
    {
        var names = present.Select(endpoint => endpoint.InterfaceName).ToHashSet(StringComparer.Ordinal);
        if (wanted.InterfaceName is { } own && names.Contains(own))
            throw new NetworkException($"container {container.Name}: error renaming interface to {own}: file exists: another of its networks has that name");
        names.UnionWith(container.Endpoints.Select(endpoint => endpoint.InterfaceName).OfType<string>());
        var number = wanted.InterfaceName is null ? 0 : FirstNamed;
        while (present.Any(endpoint => endpoint.Index == number)
            || (wanted.InterfaceName is null && names.Contains(EndpointInfo.Name(number, prefix))))
            number++;
        return number;
    }
}
